// Answers the queries of the theme's search dialog with Lunr.
//
// The theme's own worker cannot start in a page from the file system without a script from another
// host. It also reads "--strict" as "without strict", and every word of a question as a prefix.
'use strict';

const PAGES_MAX = 20;
const SECTIONS_MAX = 4; // of one page
const EXCERPT_SIZE = 240;
const WORD = /[\p{L}\p{N}]+(?:[_-][\p{L}\p{N}]+)*/gu;

// These stay in the index, because `for`, `if` and `do` are keywords of definitions.
const FILLERS = new Set(
  `a about an and are as at be by can could do does for from get has have how i if in into is it
  its me my of on or our pawl possible s should so t that the their them there this to use using
  was way we what when where which why will with you your`.split(/\s+/),
);

// The words of other engines and of everyday speech, and the manual's words for them.
const SYNONYMS = {
  activity: 'step',
  another: 'other',
  authenticate: 'credential',
  big: 'large size',
  bulk: 'batch many',
  cleanup: 'clean-up',
  cron: 'schedule',
  db: 'database',
  delay: 'wait',
  email: 'mail',
  execution: 'workflow run',
  instance: 'workflow run',
  job: 'step workflow',
  llm: 'model',
  maximum: 'limit',
  message: 'signal event',
  parallel: 'concurrent',
  password: 'secret',
  postgres: 'postgresql',
  rerun: 'retry',
  rest: 'http',
  rollback: 'compensation',
  saga: 'compensation',
  server: 'node',
  sleep: 'wait',
  stop: 'cancel',
  stuck: 'progress',
  subworkflow: 'child',
  tenancy: 'tenant',
  throw: 'raise',
  timer: 'wait',
  trigger: 'start',
  ui: 'console',
  undo: 'compensation',
  username: 'user',
  variable: 'data',
};

const stems = new Map();

function stem(word) {
  if (!stems.has(word)) stems.set(word, lunr.stemmer(new lunr.Token(word)).toString());
  return stems.get(word);
}

/** A name such as PAWL_NOT_FOUND or onReuse counts as a whole, and as each of its parts. */
function termsOf(text) {
  return (text.match(WORD) ?? []).flatMap((word) => {
    const parts = word.split(/[_-]|(?<=\p{Ll})(?=\p{Lu})/u);
    return (parts.length > 1 ? [word, ...parts] : parts).map((each) => stem(each.toLowerCase()));
  });
}

const synonyms = new Map(
  Object.entries(SYNONYMS).map(([word, others]) => [stem(word), termsOf(others)]),
);

/** Returns a list of alternatives for each term of the query, which comes first in its list. */
function parse(query) {
  const words = query.match(WORD) ?? [];
  const telling = words.filter((word) => !FILLERS.has(word.toLowerCase()));
  const terms = new Set(termsOf((telling.length > 0 ? telling : words).join(' ')));
  return [...terms].map((term) => [term, ...(synonyms.get(term) ?? [])]);
}

/** Readers mostly ask how to do something, which the guides answer. */
function weightOf(location) {
  if (/^(internals|source)\/|^index|http-api|upgrading|alerts/.test(location)) return 0.5;
  if (/legacy-names|workflow-uses/.test(location)) return 0.5; // these have successors
  return location.startsWith('reference/') ? 0.8 : 1;
}

/** A query that is a name leads to its definition, above all in the lists of what pawl prints. */
function bonusOf({ location, title, names }, name) {
  if (title !== name && !names.includes(name)) return 0;
  return /^reference\/(errors|reasons|metrics|service-metrics|health)/.test(location) ? 2e6 : 1e6;
}

function escapeHtml(text) {
  return text.replace(/[&<>]/g, (character) => `&#${character.charCodeAt(0)};`);
}

/** Returns the part of the text that starts near the name, or else near the first match. */
function excerptOf(text, name, terms) {
  const isMatch = (word) => terms.has(stem(word.toLowerCase()));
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

class Search {
  /** The location of a page's first section has no anchor. `names` are those that it defines. */
  constructor(sections) {
    this.sections = new Map(sections.map((section) => [section.location, section]));
    this.index = lunr((builder) => {
      builder.pipeline.reset();
      builder.searchPipeline.reset();
      builder.b(0.5);
      builder.field('title', { boost: 2 });
      builder.field('page');
      builder.field('text');
      for (const { location, title, text } of sections) {
        const page = termsOf(this.pageOf(location).title);
        builder.add({ id: location, page, title: termsOf(title), text: termsOf(text) });
      }
    });
  }

  pageOf(location) {
    return this.sections.get(location.split('#')[0]);
  }

  /** Returns the matching sections, best first. */
  rank(name, wanted) {
    const matches = this.index.query((query) => {
      for (const [term, ...others] of wanted) {
        const isUnfinished = term === wanted.at(-1)[0] && !(term in this.index.invertedIndex);
        query.term(isUnfinished ? `${term}*` : term);
        query.term(others, { boost: 0.6 });
      }
    });

    const ranked = matches.map(({ ref, score, matchData }) => {
      const section = this.sections.get(ref);
      const found = wanted.filter((terms) => terms.some((term) => term in matchData.metadata));
      const relevance = score * (1 + found.length) * weightOf(ref);
      return { ...section, score: relevance + bonusOf(section, name) };
    });
    return ranked.sort((a, b) => b.score - a.score);
  }

  /** Returns a list of results for each page, in the form that the theme renders. */
  find(query) {
    const name = query.trim();
    const wanted = parse(query);
    const pages = new Map();
    for (const section of wanted.length > 0 ? this.rank(name, wanted) : []) {
      const page = this.pageOf(section.location);
      pages.set(page, [...(pages.get(page) ?? []), section]);
    }

    const terms = new Set(wanted.flat());
    return [...pages].slice(0, PAGES_MAX).map(([page, sections]) => {
      const shown = sections.slice(0, SECTIONS_MAX);
      if (!shown.some(({ location }) => location === page.location))
        shown.push({ ...page, score: 0 }); // the theme takes its heading from that
      return shown.map(({ location, title, text, score }) => ({
        location,
        score,
        title: escapeHtml(title),
        text: excerptOf(text, name, terms),
        terms: {},
      }));
    });
  }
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
      const items = data.trim() ? (this.search ??= new Search(this.sections)).find(data) : [];
      this.reply({ type: RESULT, data: { items } });
    }
  }

  reply(data) {
    setTimeout(() => this.dispatchEvent(new MessageEvent('message', { data })));
  }
};
