// Answers the queries of the theme's search dialog.
//
// The theme's own worker cannot start in a page from the file system without a script from another
// host. It also reads "--strict" as "without strict", and every word of a question as a prefix.
'use strict';

const PAGES_MAX = 20;
const SECTIONS_MAX = 4; // of one page
const EXCERPT_SIZE = 240;

function escapeHtml(text) {
  return text.replace(/[&<>]/g, (character) => `&#${character.charCodeAt(0)};`);
}

/** Returns the part of the text that starts near the name, or else near the first match. */
function excerptOf(text, name, terms) {
  const isMatch = (word) => terms.has(stem(word));
  let at = text.indexOf(name);
  for (const word of at < 0 ? text.matchAll(WORD) : []) {
    if (!isMatch(word[0])) continue;
    at = word.index;
    break;
  }
  const start = at < 60 ? 0 : text.lastIndexOf(' ', at - 30) + 1;
  const end = start + EXCERPT_SIZE;

  const marked = text
    .slice(start, end)
    .split(new RegExp(`(${WORD.source})`, 'u'))
    .map((part) => (isMatch(part) ? `<mark>${part}</mark>` : escapeHtml(part)));
  return `<p>${start > 0 ? '… ' : ''}${marked.join('')}${end < text.length ? '…' : ''}</p>`;
}

/** Returns a list of results for each page, in the form that the theme renders. */
function resultsOf(ranking, query) {
  const subjects = subjectsOf(query);
  const pages = new Map();
  for (const { location, score } of ranking.rank(query, subjects)) {
    const page = ranking.sections.get(pageOf(location));
    const section = { ...ranking.sections.get(location), score };
    pages.set(page, [...(pages.get(page) ?? []), section]);
  }

  const terms = new Set(subjects.flatMap(({ phrase, synonyms }) => [phrase, ...synonyms]));
  return [...pages].slice(0, PAGES_MAX).map(([page, sections]) => {
    const shown = sections.slice(0, SECTIONS_MAX);
    if (!shown.some(({ location }) => location === page.location))
      shown.push({ ...page, score: 0 }); // the theme takes its heading from that

    return shown.map(({ location, title, text, code, score }) => ({
      location,
      score,
      title: escapeHtml(title),
      text: excerptOf(`${text} ${code}`, query, terms),
      terms: {},
    }));
  });
}

const [SETUP, READY, QUERY, RESULT] = [0, 1, 2, 3]; // the theme's types of messages

// The search is the theme's only worker.
window.Worker = class extends EventTarget {
  postMessage({ type, data }) {
    if (type === SETUP) {
      this.sections = data.docs;
      this.reply({ type: READY });
    } else if (type === QUERY) {
      // Indexing takes a second, so it waits for the first query.
      const query = data.trim();
      const items = query ? resultsOf((this.ranking ??= new Ranking(this.sections)), query) : [];
      this.reply({ type: RESULT, data: { items } });
    }
  }

  reply(data) {
    setTimeout(() => this.dispatchEvent(new MessageEvent('message', { data })));
  }
};
