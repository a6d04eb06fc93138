/** Tells whether the screen is so narrow that the page has the layout for phones. */

import { useEffect, useState } from 'preact/hooks';

/** This width must match the media queries of the style sheets. */
const phone = matchMedia('(max-width: 720px)');

export function usePhone(): boolean {
  const [isPhone, setPhone] = useState(phone.matches);
  useEffect(() => {
    const look = (): void => setPhone(phone.matches);
    // The screen may have changed between the first render and this effect.
    look();
    phone.addEventListener('change', look);
    return () => phone.removeEventListener('change', look);
  }, []);
  return isPhone;
}
