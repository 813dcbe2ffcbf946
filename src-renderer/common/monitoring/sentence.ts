import type { Tone } from '../../widgets/display/marks.tsx'

/** A plain-language summary of a monitored state, such as why a group is lagging. It never claims more than the data shows. */
export interface Sentence {
  readonly tone: Tone
  /** The cause. */
  readonly main: string
  /** The supporting numbers, or the consequence. */
  readonly rest: string
}

/** A check for one possible cause. `facts` is the data to explain. It returns a sentence if this cause applies. */
export type SentenceRule<Facts> = (facts: Facts) => Sentence | undefined

/** Unicode bidirectional controls. In a group's name they would reverse the rest of the sentence. */
const bidiControls = /[\u202A-\u202E\u2066-\u2069]/g
export const stripBidiControls = (text: string): string => text.replace(bidiControls, '')

/** Tries the causes in the order in which they are listed, and returns the sentence of the first that applies. */
export function applyFirstRule<Facts>(causes: Readonly<Record<string, SentenceRule<Facts>>>, facts: Facts): Sentence | undefined {
  for (const cause of Object.values(causes)) {
    const sentence = cause(facts)
    if (sentence !== undefined)
      return { ...sentence, main: stripBidiControls(sentence.main), rest: stripBidiControls(sentence.rest) }
  }
  return undefined
}

/** Splits a text after its first sentence. */
export function firstAndRest(text: string): Pick<Sentence, 'main' | 'rest'> {
  // Finds the first space that follows a full stop, a question mark or an exclamation mark.
  const end = text.search(/(?<=[.?!]) /)
  return end < 0 ? { main: text, rest: '' } : { main: text.slice(0, end), rest: text.slice(end + 1) }
}
