// Ranks the sections of the manual for a query. Lunr indexes them, and scores each term with BM25.
'use strict';

const TITLE_REPEATS = 4; // a word of a heading counts as often as this
const TOPICS_REPEATS = 3; // and a word of topics.yaml as often as this
const CODE_WEIGHT = 0.3; // the names in an example are rarely its subject
const SYNONYM_WEIGHT = 0.8;
const INTRODUCTION_WEIGHT = 1.1; // a page starts with the common case
const REFERENCE_WEIGHT = 0.85;
const BACKGROUND_WEIGHT = 0.6;
const DAMPING = 0.7; // an exponent, so that one rare word does not outweigh the rest of a question

// Examples other than the patterns, and long lists that mention everything.
const BACKGROUND = [
  /^source\/(?!examples\/patterns\/)|^index/,
  /^reference\/(alerts|functions|http-api|library|reasons)\./,
  /^concepts\.html#coming-from/,
  /^operating\/alerts\./,
];

// The internals follow every other hit, however well they match.
const LAST = /^internals\//;

const mean = (numbers) => numbers.reduce((a, b) => a + b) / numbers.length;
const pageOf = (location) => location.split('#')[0];

/** Readers mostly ask how to do something, which the guides and the language's pages answer. */
function weightOf(location) {
  const weight = location === pageOf(location) ? INTRODUCTION_WEIGHT : 1;
  if (BACKGROUND.some((pattern) => pattern.test(location))) return weight * BACKGROUND_WEIGHT;
  return /^reference\/(?!language|limits)/.test(location) ? weight * REFERENCE_WEIGHT : weight;
}

/** A query that is a name leads to its definition, above all in the lists of what pawl prints. */
function bonusOf({ location, title, names }, query) {
  if (title !== query && !names.includes(query)) return 0;
  if (/^reference\/(errors|reasons|metrics|service-metrics|health)/.test(location)) return 2e6;

  // Many tables have a row for a plain word such as "signal", and would displace its guide.
  return title !== query && /^[a-z]+$/.test(query) ? 0 : 1e6;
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
      builder.k1(3); // so that the repeats of a heading count
      builder.field('prose');
      builder.field('code', { boost: CODE_WEIGHT });

      for (const { location, title, topics, text, code, links } of sections) {
        // The links to a section often describe it in other words than its own.
        const page = this.sections.get(pageOf(location));
        const summary = `${title} `.repeat(TITLE_REPEATS) + `${topics} `.repeat(TOPICS_REPEATS);
        const prose = [...links, page.title, summary, text].join(' ');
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
    return new Map(found.map((at) => [at, mean(scores.map((each) => each.get(at)))]));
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

  /** Returns the location and the score of each matching section, best first. */
  rank(query, subjects) {
    const totals = new Map();
    for (const subject of subjects) {
      for (const [location, score] of this.scoresOfSubject(subject, subject === subjects.at(-1)))
        totals.set(location, (totals.get(location) ?? 0) + subject.weight * score ** DAMPING);
    }

    const hits = [...totals].map(([location, total]) => ({
      location,
      score: total * weightOf(location) + bonusOf(this.sections.get(location), query),
    }));
    return hits.sort((a, b) => LAST.test(a.location) - LAST.test(b.location) || b.score - a.score);
  }
}
