import { isUtf8 } from 'node:buffer'
import { stringEnd } from '../json/json-tokens.ts'
import { checkDepth, type Place } from './place.ts'

/** The message of JSON.parse quotes the text, so it is dropped. */
export function isJson(text: string): boolean {
  try {
    JSON.parse(text.charCodeAt(0) === byteOrderMark ? text.slice(1) : text)
    return true
  } catch {
    return false
  }
}

const byteOrderMark = 0xfeff

/** Replaces values in valid JSON. Everything else keeps its characters. Throws Unmaskable. */
export const maskJson = (text: string, place: Place, depth = 0): string => new JsonMasker(text).whole(place, depth)

/** The stand-in of a text in any format, or undefined to keep it. JSON inside of it is masked field by field. Throws Unmaskable. */
export function maskText(text: string, place: Place, depth: number): string | undefined {
  if (!/^\s*[[{]/.test(text) || !isJson(text)) return place.leaf(text, 'text')
  const masked = maskJson(text, place, depth + 1)
  return masked === text ? undefined : masked
}

// oxlint-disable-next-line no-control-regex -- control characters are what is looked for
const controls = /[\u0000-\u0008\u000B\u000C\u000E-\u001F]/

/** Undefined for binary data. */
export function readableText(bytes: Buffer): string | undefined {
  const text = isUtf8(bytes) ? bytes.toString('utf8') : undefined
  return text === undefined || controls.test(text) ? undefined : text
}

/** As `maskText`, for a field of bytes. */
export function maskBytes(bytes: Buffer, place: Place, depth: number): Buffer | undefined {
  const text = readableText(bytes)
  const masked = text === undefined ? place.leaf(bytes.toString('hex'), 'hex') : maskText(text, place, depth)
  return masked === undefined ? undefined : Buffer.from(masked, text === undefined ? 'hex' : 'utf8')
}

/** JSON does not tell maps from objects. In a masked object, all other names than these are taken for data, and masked too. */
const fieldNamePattern = /^(?!.*\d{3})[@$]?[A-Za-z_][\w.$-]*$/
/** Elsewhere only numbers and email addresses are. */
const dataPattern = /.@|\d{3}/

const envelopeStart = /^\s*\{\s*"(?:schema|payload)"/

function isEnvelope(text: string): boolean {
  if (!envelopeStart.test(text)) return false
  const { schema, payload, ...others } = JSON.parse(text.trimStart()) as { schema?: { type?: unknown } | null; payload?: unknown }
  return payload !== undefined && (schema === null || typeof schema?.type === 'string') && Object.keys(others).length === 0
}

class JsonMasker {
  readonly #text: string
  #at = 0
  #masked = ''
  #copiedTo = 0

  constructor(text: string) {
    this.#text = text
  }

  whole(place: Place, depth: number): string {
    this.#next()
    if (depth === 0 && isEnvelope(this.#text)) this.#object(place, depth, true)
    else this.#value(place, depth)
    return this.#copiedTo === 0 ? this.#text : this.#masked + this.#text.slice(this.#copiedTo)
  }

  /** Moves to the next value or closing bracket, and returns its first character. */
  #next(): string {
    for (; ; this.#at += 1) {
      const code = this.#text.charCodeAt(this.#at)
      if (!(code <= 0x20 || code === 0x2c || code === 0x3a || code === byteOrderMark)) return this.#text.charAt(this.#at)
    }
  }

  #put(from: number, text: string): void {
    this.#masked += this.#text.slice(this.#copiedTo, from) + text
    this.#copiedTo = this.#at
  }

  #value(place: Place, depth: number): void {
    checkDepth(depth)
    const first = this.#next()
    const from = this.#at
    if (first === '{') this.#object(place, depth, false)
    else if (first === '[') this.#array(place.element(), depth)
    else if (first === '"') {
      const masked = maskText(this.#string(), place, depth)
      if (masked !== undefined) this.#put(from, JSON.stringify(masked))
    } else {
      this.#passWord()
      const masked = maskWord(this.#text.slice(from, this.#at), place)
      if (masked !== undefined) this.#put(from, masked)
    }
  }

  #array(element: Place, depth: number): void {
    this.#at += 1
    while (this.#next() !== ']') this.#value(element, depth + 1)
    this.#at += 1
  }

  #object(place: Place, depth: number, isWrapper: boolean): void {
    this.#at += 1
    while (this.#next() !== '}') {
      const member = isWrapper ? (this.#string() === 'payload' ? place.payload() : undefined) : this.#member(place)
      if (member === undefined) this.#pass()
      else this.#value(member, depth + 1)
    }
    this.#at += 1
  }

  #member(place: Place): Place | undefined {
    const from = this.#at
    const name = this.#string()
    const isEntry = place.isMasked ? !fieldNamePattern.test(name) : dataPattern.test(name)
    const masked = isEntry ? place.entryName(name, 'text') : undefined
    if (masked !== undefined) this.#put(from, JSON.stringify(masked))
    return place.member(name, isEntry)
  }

  #string(): string {
    const from = this.#at
    this.#at = stringEnd(this.#text, from)
    const inside = this.#text.slice(from + 1, this.#at - 1)
    return inside.includes('\\') ? (JSON.parse(`"${inside}"`) as string) : inside
  }

  #pass(): void {
    let open = 0
    do {
      const first = this.#next()
      if (first === '"') this.#at = stringEnd(this.#text, this.#at)
      else if (first === '{' || first === '[' || first === '}' || first === ']') {
        open += first === '{' || first === '[' ? 1 : -1
        this.#at += 1
      } else this.#passWord()
    } while (open > 0)
  }

  #passWord(): void {
    for (; this.#at < this.#text.length; this.#at += 1) {
      const code = this.#text.charCodeAt(this.#at)
      if (code <= 0x20 || code === 0x2c || code === 0x5d || code === 0x7d) return
    }
  }
}

function maskWord(word: string, place: Place): string | undefined {
  if (word === 'null') return undefined
  if (word === 'true' || word === 'false') return place.choice(word, 'false') ? 'false' : undefined
  return place.leaf(word, 'number')
}
