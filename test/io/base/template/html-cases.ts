/** HTML templates whose renderings are compared with `amtool template render --template.type=html`. */

/** Places for a value: the text before and behind it. */
const PLACES: readonly (readonly [string, string])[] = [
  ['<p>', '</p>'],
  ['<title>', '</title>'],
  ['<textarea>', '</textarea>'],
  ['<p title="', '">'],
  ["<p title='", "'>"],
  ['<p title=', '>'],
  ['<p title=x', ' id=y>'],
  ['<a href="', '">'],
  ["<a href='", "'>"],
  ['<a href=', '>'],
  ['<a href="/x/', '/y">'],
  ['<a href="http://h/?a=b&q=', '&c">'],
  ['<a href="#', '">'],
  ['<img src="', '">'],
  ['<img srcset="', '">'],
  ['<img srcset="/a 1x, ', ' 2x">'],
  ['<p data-image-url="', '">'],
  ['<p data-x="', '">'],
  ['<p xmlns:x="', '">'],
  ['<p style="color: ', '">'],
  ["<p style='width: ", "px'>"],
  ['<p style=color:', '>'],
  ['<p style="background: url(', ')">'],
  ['<p style="background: url(\'', '\')">'],
  ['<p style="background: url(/x?', ')">'],
  ['<p style="font-family: \'', '\'">'],
  ['<style>p { color: ', ' }</style>'],
  ['<style>p { font-family: "', '" }</style>'],
  ['<style>p { background: url("', '") }</style>'],
  ['<style>/* ', ' */</style>'],
  ['<p onclick="f(', ')">'],
  ["<p onclick='f(", ")'>"],
  ['<p onclick="f(\'', '\')">'],
  ['<script>var a = ', ';</script>'],
  ['<script>var a = "', '";</script>'],
  ["<script>var a = '", "';</script>"],
  ['<script>// ', '\n</script>'],
  ['<script>/* ', ' */</script>'],
  ['<script type="text/plain">', '</script>'],
  ['<script type="">x = ', '</script>'],
  ['<script type="application/json">{"a": ', '}</script>'],
  ['<p ', '="x">'],
  ['<p ', '>'],
  ['<p a=b ', '>'],
  ['<!-- ', ' -->'],
  ['<meta http-equiv="refresh" content="1; url=', '">'],
  ['<meta http-equiv="refresh" content="1; URL = ', '; x">'],
  ['<meta http-equiv="refresh" content="1; url=x;{{ 1 }}', '">'],
  ['<meta name="description" content="', '">'],
];

const VALUES: readonly string[] = [
  '"plain"',
  String.raw`"<b>&\"'+= \t\n\x00/\\` + '`"',
  '"a b&c=d/é?%20%zz#x,y"',
  '"javascript:alert(1)"',
  '"mailto:a@b"',
  '"HTTPS://x.example/a b"',
  '"tel:1"',
  '"/rel:x"',
  '"red;x"',
  '"#fff"',
  '"expression(1)"',
  String.raw`"\\65 xpression"`,
  String.raw`"\\"`,
  '"</script><!-- -->"',
  '"title"',
  '"ONCLICK"',
  '""',
  '12',
  '1.5',
  'true',
  'nil | print',
  '.GroupLabels',
  '.GroupLabels.Names',
  '(index .Alerts 0).StartsAt',
  '.Alerts.Resolved | len',
  '.CommonLabels.nope',
  '"<i>x</i> &amp; \'y\' <script>z</script>" | safeHtml',
  '"ü世🚀\\u2028"',
];

const PLACED = PLACES.flatMap(([before, behind]) =>
  VALUES.map((value) => `${before}{{ ${value} }}${behind}`),
);

/** What a value may be depends on the name of its attribute; people invent names, too. */
const ATTRIBUTES =
  'abbr accept accept-charset accesskey action align allow alt archive as async autocomplete autofocus ' +
  'autoplay background bgcolor border challenge charset checked cite class classid code codebase color ' +
  'cols colspan content contenteditable controls coords crossorigin data datetime default defer dir ' +
  'dirname disabled download draggable enctype face for form formaction formenctype formmethod ' +
  'formnovalidate formtarget frame frameborder headers height hidden high href hreflang http-equiv icon ' +
  'id imagesizes imagesrcset integrity inputmode is ismap itemid itemprop itemref itemscope itemtype ' +
  'keytype kind label lang language link list longdesc loop low manifest marginheight max maxlength media ' +
  'method min multiple name nonce noshade novalidate object onclick onerror open optimum pattern ping ' +
  'placeholder poster preload profile radiogroup readonly referrerpolicy rel required rev reversed role ' +
  'rows rowspan rules sandbox scheme scope scoped scrolling seamless selected shape size sizes slot span ' +
  'spellcheck src srcdoc srclang srcset standby start step style summary tabindex target text title ' +
  'translate type usemap valign value valuetype vlink vspace width wrap xmlns xml:lang xlink:href ' +
  'xmlns:svg data-href data-onclick data-source data-uri data-my-url data-style x-url my:src a:b on ' +
  'once ONLOAD hrefs url uri curl';

export const HTML_CASES: Readonly<Record<string, readonly string[]>> = {
  'each value in each place': PLACED,
  'attributes by their names': ATTRIBUTES.split(' ').flatMap((name) => [
    `<p ${name}="{{ "javascript:a b, c" }}">`,
    `<p {{ "${name}" }}="x">`,
  ]),
  'functions that escape by themselves': [
    '<p>{{ "<&>" | html }}</p>',
    '<p>{{ html "<&>" 1 2 "x" }}</p>',
    '<p>{{ html .GroupLabels }}</p>',
    '<p>{{ "<&>" | html | print }}</p>',
    '<p title="{{ "<&>" | html }}">',
    '<p title={{ "<&>" | html }}>',
    '<a href="{{ "a b&" | urlquery }}">',
    '<a href="/?{{ "a b&" | urlquery }}">',
    '<p>{{ "a b&" | urlquery }}</p>',
    '<p>{{ "a b&" | urlquery | html }}</p>',
    '<p>{{ "<" | js }}</p>',
    '<script>f({{ "<" | js }})</script>',
    '<textarea>{{ "<&>" | html }}</textarea>',
  ],
  'branches and loops': [
    '{{ if true }}<a href="{{ else }}<b>{{ end }}',
    '{{ if true }}<a href="{{ else }}<a href="{{ end }}x">',
    '<a href="{{ if .Alerts }}/a{{ else }}?b{{ end }}{{ "x y" }}">',
    '<a href="{{ if .Alerts }}/a{{ end }}">',
    '<p {{ if .Alerts }}title="a"{{ end }}>',
    '<p {{ if .Alerts }}title="a"{{ end }} id="{{ 1 }}">',
    '<p title={{ if .Alerts }}{{ 1 }}{{ end }}>',
    '<p{{ if .Alerts }} title="a"{{ end }}>x',
    '{{ range .Alerts }}<i>{{ .Status }}{{ end }}',
    '{{ range .Alerts }}<i title="{{ end }}">',
    '{{ range .Alerts }}{{ if true }}{{ break }}{{ end }}<b>{{ end }}',
    '{{ range .Alerts }}<b title="{{ if true }}{{ break }}{{ end }}">{{ end }}',
    '{{ range .Alerts }}<b title="{{ if true }}{{ continue }}{{ end }}">{{ end }}',
    '{{ with .Status }}<b title="{{ . }}">{{ else }}<i>{{ end }}',
    '<script>var x = [{{ range $i, $a := .Alerts }}{{ if $i }}, {{ end }}{{ $a.Status }}{{ end }}];</script>',
    '{{ $x := "<" }}{{ $x }}<p title="{{ $x = ">" }}{{ $x }}">',
  ],
  'text that is changed': [
    'a < b <c> <',
    '<!DOCTYPE html><!-- x --><p>a<!-- {{ 1 }} -->b</p>',
    '<!-- never closed',
    '<script>a /* b */ c // d\n e <!-- f\n g</script>',
    '<script>x = "</script>"</script>',
    '<script>x = "<!-- <script "; {{ 1 }}</script>',
    '<style>a /* b */ c { d: e } // f\n</style>',
    '<style><!-- a --></style>',
    '<title>a < b</title>',
    '<TITLE>a {{ "<" }}</Title>{{ "<" }}',
    '<textarea><b>{{ "<" }}</b></textarea>',
    '<svg><title>{{ "<" }}</title></svg>',
    '<p title="a > b" {{ "id" }}="{{ 1 }}">{{ "<" }}',
    '<br/>{{ "<" }}<img src="x"/>{{ "<" }}',
    '</p >{{ "<" }}',
    '<custom-tag a="{{ "\\"" }}">',
    '<p title = "{{ "\\"" }}" >',
    '<p\ntitle="{{ "\\"" }}"\n>',
  ],
  'scripts with slashes': [
    '<script>a = b / {{ 1 }} / c;</script>',
    '<script>a = /x[/]"/.test({{ 1 }});</script>',
    '<script>a++ / {{ 1 }}</script>',
    '<script>{{ 1 }} / 2 + "{{ "x" }}"</script>',
    '<script>{{ if true }}a = b{{ else }}a = {{ end }}/x/</script>',
    '<script>a = "\\"{{ "x" }}"</script>',
    '<script>a = / </script>b/;</script>{{ "x" }}',
    '<script>a = / </script>',
    '<script>a = "\\{{ "x" }}"</script>',
  ],
  'places without an escaper': [
    '<p {{ 1 }}',
    '<p title="{{ 1 }}',
    '<p "x"{{ 1 }}>',
    '<p title=a"b{{ 1 }}>',
    '<p title={{ 1 }}"x">',
    '<{{ "p" }}>',
    '<p{{ "x" }}>',
    '<script>{{ "x" }}',
    '<a =x>{{ 1 }}',
  ],
};
