import { badInput } from '../../base/failures.ts'
import { textLines, type TextLine, type TextFile } from '../../base/files/text-file.ts'

/** Longer than any record that a broker accepts. */
const valueCharsMax = 134_217_728

/**
 * Streams the JSON values of a file, which may be one per line, span several lines, or be the elements of one array. `number` is the line
 * on which a value starts. Throws BAD_INPUT for invalid JSON.
 */
export async function* readJsonValues(file: TextFile): AsyncGenerator<TextLine, void> {
  if (await isJsonLines(file)) {
    for await (const line of textLines(file)) if (line.text.trim() !== '') yield { ...line, text: line.text.trim() }
    return
  }
  const splitter = new JsonSplitter()
  for await (const { text, bytes } of file.pieces()) for (const value of splitter.take(text)) yield { ...value, bytes }
  splitter.end()
}

/** True when the first line that is not empty is a whole value, and not part of an array. */
async function isJsonLines(file: TextFile): Promise<boolean> {
  for await (const { text } of textLines(file)) {
    const first = text.trim()
    if (first === '') continue
    if (/^\[\s*(?:[{[\]]|$)/.test(first)) return false
    return !first.startsWith('{') || isWhole(first)
  }
  return true
}

/** An invalid line that ends like an object counts as a whole value, so that the error names this line. */
const isWhole = (text: string): boolean => text.endsWith('}') && text !== '}'

interface SplitValue {
  readonly text: string
  readonly number: number
}

/** Splits a stream of text into top-level JSON objects and arrays. If one array encloses everything, yields its elements. */
class JsonSplitter {
  /** The parts of the current value from earlier chunks. */
  #open: string[] = []
  #openChars = 0
  /** Open brackets of the current value; 0 between two values. */
  #depth = 0
  #isInString = false
  #isEscaped = false
  #line = 1
  #beganAt = 1
  #wasReturn = false
  #isInArray = false
  #hasBegun = false

  end(): void {
    if (this.#depth > 0) throw badInput(`line ${this.#beganAt}: the JSON that begins here is incomplete`)
  }

  *take(text: string): Generator<SplitValue, void> {
    let from = 0
    for (let at = 0; at < text.length; at += 1) {
      const character = text[at] as string
      this.#countLine(character)
      if (this.#depth === 0) {
        if (this.#begins(character, text, at)) from = at
      } else if (this.#ends(character)) {
        yield { text: [...this.#open, text.slice(from, at + 1)].join(''), number: this.#beganAt }
        this.#open = []
        this.#openChars = 0
      }
    }
    if (this.#depth === 0) return
    this.#open.push(text.slice(from))
    this.#openChars += text.length
    if (this.#openChars > valueCharsMax) throw badInput(`line ${this.#beganAt}: the value is too long for a record`)
  }

  #countLine(character: string): void {
    if (character === '\r' || (character === '\n' && !this.#wasReturn)) {
      if (this.#isInString) throw badInput(`line ${this.#line}: a quotation mark is never closed`)
      this.#line += 1
    }
    this.#wasReturn = character === '\r'
  }

  #begins(character: string, text: string, at: number): boolean {
    if (/[\s,\uFEFF]/.test(character)) return false
    const isEnclosingArray = character === '[' && !this.#hasBegun
    if (isEnclosingArray || (character === ']' && this.#isInArray)) {
      this.#isInArray = isEnclosingArray
      this.#hasBegun = true
      return false
    }
    if (character !== '{' && character !== '[')
      throw badInput(`line ${this.#line}: “${text.slice(at, at + 40).split(/[\r\n]/)[0]}” is not a JSON object`)
    this.#hasBegun = true
    this.#beganAt = this.#line
    this.#depth = 1
    return true
  }

  /** True for the last character of the current value. */
  #ends(character: string): boolean {
    if (this.#isInString) {
      if (this.#isEscaped) this.#isEscaped = false
      else if (character === '\\') this.#isEscaped = true
      else if (character === '"') this.#isInString = false
      return false
    }
    if (character === '"') this.#isInString = true
    else if (character === '{' || character === '[') this.#depth += 1
    else if (character === '}' || character === ']') this.#depth -= 1
    return this.#depth === 0
  }
}
