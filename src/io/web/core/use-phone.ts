/** Tells whether the screen is so narrow that the list shows its rows as cards. */

import { useEffect, useState } from 'preact/hooks';

/** It must match the media queries in table.css. */
const phone = matchMedia('(max-width: 720px)');

export function usePhone(): boolean {
  const [isPhone, setPhone] = useState(phone.matches);
  useEffect(() => {
    const look = (): void => setPhone(phone.matches);
    phone.addEventListener('change', look);
    return () => phone.removeEventListener('change', look);
  }, []);
  return isPhone;
}
