// Ranks the sections of the manual for a query. Lunr indexes them, and scores each term with BM25.
'use strict';

const TITLE_REPEATS = 4; // a word of a heading counts as often as this
const CODE_WEIGHT = 0.3; // the names in an example are rarely its subject
const SYNONYM_WEIGHT = 0.9;
const INTRODUCTION_WEIGHT = 1.15; // a page starts with the common case
const TOPIC_BONUS = 0.2; // for a page whose whole title is in the query
const REFERENCE_WEIGHT = 0.85;
const BACKGROUND_WEIGHT = 0.6;
const DAMPING = 0.7; // an exponent, so that one rare word does not outweigh the rest of a question
const PASSAGE_SIZE = 50; // in characters, which is about ten terms
const PASSAGE_SECTIONS_MAX = 40;

// Pages for contributors, long lists that mention everything, and features that have successors.
const BACKGROUND = [
  /^(internals|source)\/|^index/,
  /^reference\/(alerts|functions|http-api|library|reasons)\./,
  /^reference\/(legacy-names|workflow-uses)\./,
  /^guides\/other-engines\.html$/,
  /^operating\/(alerts\.|upgrading\.html#from)/,
];

const sum = (numbers) => numbers.reduce((a, b) => a + b, 0);
const pageOf = (location) => location.split('#')[0];
const bestFirst = (a, b) => b.score - a.score;

/** Readers mostly ask how to do something, which the guides and the language's pages answer. */
function weightOf(location) {
  const weight = location === pageOf(location) ? INTRODUCTION_WEIGHT : 1;
  if (BACKGROUND.some((pattern) => pattern.test(location))) return weight * BACKGROUND_WEIGHT;
  return /^reference\/(?!language|limits)/.test(location) ? weight * REFERENCE_WEIGHT : weight;
}

/** A query that is a name leads to its definition, above all in the lists of what pawl prints. */
function bonusOf({ location, title, names }, query) {
  if (title !== query && !names.includes(query)) return 0;
  return /^reference\/(errors|reasons|metrics|service-metrics|health)/.test(location) ? 2e6 : 1e6;
}

function offsetsOf(phrase, terms) {
  const offsets = [];
  for (let at = terms.indexOf(` ${phrase} `); at >= 0; at = terms.indexOf(` ${phrase} `, at + 1))
    offsets.push(at);
  return offsets;
}

/** Returns the highest score that the subjects within one passage add to the best of them. */
function scoreOfPassages(terms, matches) {
  const mentions = matches.map(({ subject, score }) => ({
    score,
    offsets: [subject.phrase, ...subject.synonyms].flatMap((phrase) => offsetsOf(phrase, terms)),
  }));

  let best = 0;
  for (const start of mentions.flatMap(({ offsets }) => offsets)) {
    const isInside = (offset) => offset >= start && offset < start + PASSAGE_SIZE;
    const inside = mentions.filter(({ offsets }) => offsets.some(isInside));
    const scores = inside.map(({ score }) => score);
    best = Math.max(best, sum(scores) - Math.max(...scores));
  }
  return best;
}

/** Returns the share of a title's words that the query has, itself or through a synonym. */
function coverageOf(title, subjects) {
  const phrases = subjects.flatMap(({ phrase, synonyms }) => [phrase, ...synonyms]);
  const asked = new Set(phrases.flatMap((phrase) => phrase.split(' ')));
  const words = partsOf(title).filter((word) => !isStopWord(word));
  return words.filter((word) => asked.has(stem(word))).length / Math.max(words.length, 1);
}

class Ranking {
  /** Takes the sections that hooks.py has written. */
  constructor(sections) {
    this.sections = new Map(sections.map((section) => [section.location, section]));
    this.terms = new Map(); // by location and in order, because Lunr knows no phrases
    this.index = lunr((builder) => {
      builder.pipeline.reset();
      builder.searchPipeline.reset();
      builder.b(0.5); // a long section is more often thorough than wordy
      builder.k1(2); // so that the repeats of a heading count
      builder.field('prose');
      builder.field('code', { boost: CODE_WEIGHT });

      for (const { location, title, text, code, links } of sections) {
        // The links to a section often describe it in other words than its own.
        const page = this.sections.get(pageOf(location));
        const prose = [...links, page.title, ...Array(TITLE_REPEATS).fill(title), text].join(' ');
        const terms = termsOf(prose);

        this.terms.set(location, ` ${terms.join(' ')} `);
        builder.add({
          id: location,
          prose: [...terms, ...namesOf(prose)],
          code: [...termsOf(code), ...namesOf(code)],
        });
      }
    });
  }

  /** Returns the score of each section that has the term, by location. */
  scoresOfTerm(term, options) {
    const matches = this.index.query((query) => query.term(term, options));
    return new Map(matches.map(({ ref, score }) => [ref, score]));
  }

  scoresOfPhrase(phrase) {
    const scores = phrase.split(' ').map((term) => this.scoresOfTerm(term));
    if (scores.length === 1) return scores[0];

    const found = [...scores[0].keys()].filter((at) => this.terms.get(at).includes(` ${phrase} `));
    return new Map(found.map((at) => [at, sum(scores.map((each) => each.get(at)))]));
  }

  /** A section counts only its best wording of a subject, however many synonyms it has. */
  scoresOfSubject({ phrase, synonyms }, isLast) {
    const scores = this.scoresOfPhrase(phrase);
    for (const synonym of synonyms) {
      for (const [location, score] of this.scoresOfPhrase(synonym))
        scores.set(location, Math.max(scores.get(location) ?? 0, score * SYNONYM_WEIGHT));
    }
    if (scores.size > 0) return scores;

    // The word is unknown, so the reader may still be typing it, or have misspelt it.
    const completed = isLast ? this.scoresOfTerm(`${phrase}*`) : scores;
    const mayBeMisspelt = completed.size === 0 && /^[a-z]{6,20}$/.test(phrase);
    return mayBeMisspelt ? this.scoresOfTerm(phrase, { editDistance: 1 }) : completed;
  }

  /** Returns the subjects that each section mentions, with their scores, by location. */
  matchesOf(subjects) {
    const matches = new Map();
    for (const subject of subjects) {
      const scores = this.scoresOfSubject(subject, subject === subjects.at(-1));
      for (const [location, score] of scores) {
        if (!matches.has(location)) matches.set(location, []);
        matches.get(location).push({ subject, score: subject.weight * score ** DAMPING });
      }
    }
    return matches;
  }

  /** Returns the location and the score of each matching section, best first. */
  rank(query, subjects) {
    const matches = this.matchesOf(subjects);
    const hits = [...matches].map(([location, found]) => {
      const relevance = sum(found.map(({ score }) => score)) * weightOf(location);
      return { location, score: relevance + bonusOf(this.sections.get(location), query) };
    });

    // Words that stand together are more likely an answer than words that are scattered.
    for (const hit of hits.sort(bestFirst).slice(0, PASSAGE_SECTIONS_MAX)) {
      const closeness = scoreOfPassages(this.terms.get(hit.location), matches.get(hit.location));
      hit.score += closeness * weightOf(hit.location);

      const page = this.sections.get(pageOf(hit.location));
      hit.score *= 1 + TOPIC_BONUS * coverageOf(page.title, subjects);
    }
    return hits.sort(bestFirst);
  }
}
