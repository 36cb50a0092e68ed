// Turns the text of pages and queries into terms, which are the stems of their words.
'use strict';

const WORD = /[\p{L}\p{N}]+(?:[_-][\p{L}\p{N}]+)*/gu;
const WEAK_WEIGHT = 0.5;

const wordsOf = (text) => text.match(WORD) ?? [];
const linesOf = (text) => text.split('\n').filter((line) => /^ *\w/.test(line));
const porterStem = (word) => lunr.stemmer(new lunr.Token(word)).toString();
const singular = (word) => word.replace(/ies$/, 'y').replace(/s$/, '');

const stopWords = new Set(wordsOf(STOP_WORDS));
const stems = new Map(wordsOf(UNSTEMMED_WORDS).map((word) => [word, singular(word)]));
const baseForms = new Map(
  linesOf(WORD_FORMS).flatMap((line) => {
    const [base, ...forms] = wordsOf(line).map(porterStem);
    return forms.map((form) => [form, base]);
  }),
);

function stem(word) {
  if (!stems.has(word)) {
    const lower = word.toLowerCase();
    const term = stems.get(lower) ?? porterStem(lower);
    stems.set(word, baseForms.get(term) ?? term);
  }
  return stems.get(word);
}

/** Returns the words, with names such as PAWL_NOT_FOUND and onReuse split into their parts. */
const partsOf = (text) => wordsOf(text.replace(/[_-]|([a-z])(?=[A-Z])/g, '$1 '));
const isName = (word) => /[_-]|[a-z][A-Z]/.test(word);
const isStopWord = (word) => stopWords.has(word.toLowerCase());

/** Returns the terms in their order, with a term for each part of a name. */
const termsOf = (text) => partsOf(text).map(stem);

/** Returns a term for each whole name. */
const namesOf = (text) => wordsOf(text).filter(isName).map(stem);

/** A phrase is one or more terms, separated by spaces. */
const phraseOf = (text) => termsOf(text).join(' ');

const weakTerms = new Set(termsOf(WEAK_WORDS));
const synonyms = new Map();
for (const line of linesOf(SYNONYMS)) {
  const [theirs, ours] = line.split(':').map((side) => side.split(',').map(phraseOf));
  for (const phrase of theirs) synonyms.set(phrase, [...(synonyms.get(phrase) ?? []), ...ours]);
}

function subjectOf(phrase, weight = weakTerms.has(phrase) ? WEAK_WEIGHT : 1) {
  return { phrase, weight, synonyms: synonyms.get(phrase) ?? [] };
}

/** Returns what a query asks about: its words, its names, and the phrases that have synonyms. */
function subjectsOf(query) {
  const words = partsOf(query);
  const terms = words.map(stem);
  const subjects = namesOf(query).map((name) => subjectOf(name));

  // In "process instance", neither word has its own meaning.
  const idiomatic = new Set();
  for (const phrase of synonyms.keys()) {
    if (!phrase.includes(' ') || !` ${terms.join(' ')} `.includes(` ${phrase} `)) continue;
    subjects.push(subjectOf(phrase));
    for (const term of phrase.split(' ')) idiomatic.add(term);
  }

  const telling = words.filter((word) => !isStopWord(word));
  for (const term of new Set(telling.length > 0 ? telling.map(stem) : terms))
    subjects.push(idiomatic.has(term) ? subjectOf(term, WEAK_WEIGHT) : subjectOf(term));
  return subjects;
}
