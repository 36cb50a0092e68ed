// The search. It loads MkDocs' index and Lunr when the field first gets the focus.
'use strict';

const RESULTS_MAX = 20;
const SEPARATOR = /[^\p{L}\p{N}_]+/u;
const root = new URL('.', document.currentScript.src);
const form = document.querySelector('form');
const [input, panel, summary, list] = form.querySelectorAll('input, section, p, ol');
let loading;

async function load() {
  await new Promise((onload, onerror) =>
    document.head.append(
      element('script', { src: new URL('search/index.js', root), onload, onerror }),
    ),
  );
  // The entry of a whole page repeats the text of its sections.
  const titles = new Map();
  const sections = [];
  for (const entry of window.searchIndex.docs) {
    const [path, anchor] = entry.location.split('#');
    if (!anchor) titles.set(path, entry.title);
    else if (!/^source\/(?!.*index\.html)/.test(path))
      sections.push({ ...entry, id: sections.length, page: titles.get(path) });
  }
  lunr.tokenizer.separator = SEPARATOR;
  const index = lunr((builder) => {
    builder.pipeline.remove(lunr.stopWordFilter); // `for`, `if` and `then` are keywords
    builder.field('title', { boost: 4 });
    builder.field('page', { boost: 2 });
    builder.field('text');
    for (const section of sections)
      builder.add(section, { boost: /^(internals|source)\//.test(section.location) ? 0.5 : 1 });
  });
  return (words) =>
    index
      .query((query) => {
        query.term(words, { boost: 10 });
        if (words.at(-1).length > 3) query.term(`${words.at(-1)}*`, { usePipeline: false });
      })
      .map(({ ref }) => sections[ref]);
}

function element(tag, properties, ...children) {
  const created = Object.assign(document.createElement(tag), properties);
  created.append(...children);
  return created;
}

function resultOf({ location, page, title, text }, word) {
  const start = text.lastIndexOf(' ', text.toLowerCase().indexOf(word) - 40) + 1;
  const heading = element('strong', {}, page === title ? title : `${page} › ${title}`);
  const excerpt = `${start ? '…' : ''}${text.slice(start, start + 160)}…`;
  return element('li', {}, element('a', { href: new URL(location, root) }, heading, excerpt));
}

async function update() {
  panel.hidden = !input.value.trim();
  summary.textContent = 'Searching…';
  const search = await (loading ??= load().catch(() => (loading = undefined)));
  const words = input.value.toLowerCase().split(SEPARATOR).filter(Boolean);
  const found = search && words.length > 0 ? search(words) : [];
  list.replaceChildren(...found.slice(0, RESULTS_MAX).map((each) => resultOf(each, words[0])));
  summary.textContent = search
    ? `${found.length || 'No'} result${found.length === 1 ? '' : 's'}`
    : 'Cannot load the search index. Reload the page.';
}

const pages = document.querySelector('.pages');
pages.scrollTop = (pages.querySelector('[aria-current]')?.offsetTop ?? 0) - innerHeight / 2;

input.addEventListener('focus', update);
input.addEventListener('input', update);
form.addEventListener('submit', async (event) => {
  event.preventDefault();
  await update();
  list.querySelector('a')?.click();
});
document.addEventListener('click', ({ target }) => (panel.hidden ||= target !== input));
document.addEventListener('keydown', (event) => {
  const stops = [input, ...list.querySelectorAll('a')];
  const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
  if (event.key === 'Escape') panel.hidden = true;
  else if (event.key === '/' && event.target !== input) input.focus();
  else if (step && !panel.hidden) stops[stops.indexOf(event.target) + step]?.focus();
  else return;
  event.preventDefault();
});
