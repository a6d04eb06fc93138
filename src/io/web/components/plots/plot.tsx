/** Shows readings over time, together with the thresholds of a check, in the time zone of the page. */

import { h, type VNode } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { drawGraph, type Graph, type SvgNode } from '#base/lib/graph/graph.ts';
import { zoneName, zoneOffsetAt } from '../../core/time.ts';

export function Plot(graph: Omit<Graph, 'height' | 'now' | 'width' | 'zone'>) {
  const box = useRef<HTMLDivElement>(null);
  const [width, setWidth] = useState(0);
  useLayoutEffect(() => {
    const observer = new ResizeObserver(() => setWidth(box.current?.clientWidth ?? 0));
    if (box.current !== null) observer.observe(box.current);
    setWidth(box.current?.clientWidth ?? 0);
    return () => observer.disconnect();
  }, []);
  const zone = { name: zoneName(), offsetAt: zoneOffsetAt };
  return <div ref={box}>{elementOf(drawGraph({ ...graph, width, zone, now: Date.now() }))}</div>;
}

function elementOf({ attributes, children, tag }: SvgNode): VNode {
  const content = children.map((child) => (typeof child === 'string' ? child : elementOf(child)));
  return h(tag, { ...attributes }, ...content);
}
