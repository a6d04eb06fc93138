import { expect, test } from 'vitest';
import { textOfHtml } from '../../../../src/io/base/lib/text/html-text.ts';

test.each([
  ['<p>Disk <b>full</b>.</p>\r\n<p>Call<br/>Ann</p>', 'Disk full.\nCall\nAnn'],
  ['<tr><td>host</td><td>db-1</td></tr>', 'host db-1'],
  ['<title>T</title><style>p > a {}</style><!-- a > b --><script>1 < 2</script>Text', 'Text'],
  ['St&ouml;rung&nbsp;&#8364; &lt;b&gt; &amp;amp;', 'Störung € <b> &amp;'],
  ['load < 5 and > 2, see /?a=1&copy=2', 'load < 5 and > 2, see /?a=1&copy=2'],
  ['Cut <a href="http', 'Cut'],
])('%j has the text %j', (html, text) => {
  expect(textOfHtml(html)).toBe(text);
});
