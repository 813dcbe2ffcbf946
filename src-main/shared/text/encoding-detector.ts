import { FailureError } from '../../contract/failure.ts'
import type { TextEncoding } from './decode-text.ts'

/** The number of bytes that are checked for alternating zeros. */
const sampleBytes = 65_536

/** Binary file types, with their first bytes. */
const binaryFiles: readonly { readonly begins: readonly number[]; readonly is: string; readonly hint: string }[] = [
  {
    begins: [0x50, 0x4b, 0x03, 0x04],
    is: 'an Excel workbook or another ZIP file',
    hint: 'Save a workbook as “CSV UTF-8” first, or unpack the ZIP file.',
  },
  {
    begins: [0xd0, 0xcf, 0x11, 0xe0],
    is: 'an old Excel workbook',
    hint: 'Save it as “CSV UTF-8” in a spreadsheet program first.',
  },
  { begins: [0x1f, 0x8b], is: 'a gzip archive', hint: 'Unpack it first.' },
  { begins: [0x28, 0xb5, 0x2f, 0xfd], is: 'a zstd archive', hint: 'Unpack it first.' },
  { begins: [0x50, 0x41, 0x52, 0x31], is: 'a Parquet file', hint: 'Convert it to CSV or JSON lines first.' },
  {
    begins: [0x4f, 0x62, 0x6a, 0x01],
    is: 'an Avro file',
    hint: 'Convert it to JSON lines first, for example with “avro-tools tojson”.',
  },
]

/** Detects the encoding of a text chunk by chunk, in constant memory. */
export class EncodingDetector {
  readonly #head: number[] = []
  #bytes = 0
  readonly #zerosInSample = { even: 0, odd: 0 }
  readonly #utf8 = new Utf8Check()
  readonly #western = new WesternCheck()
  #line = 1
  #wasReturn = false

  take(bytes: Uint8Array): void {
    if (this.#bytes < sampleBytes) this.#sample(bytes)
    this.#bytes += bytes.length
    for (let at = 0; at < bytes.length; at += 1) {
      const byte = bytes[at] as number
      // Most characters are plain ASCII.
      if (byte > 13 && byte < 0x80 && this.#utf8.isBetween && this.#western.isBetween && !this.#wasReturn) continue
      this.#utf8.take(byte, this.#line)
      this.#western.take(byte)
      if (byte === 13 || (byte === 10 && !this.#wasReturn)) this.#line += 1
      this.#wasReturn = byte === 13
    }
  }

  #sample(bytes: Uint8Array): void {
    for (let at = 0; at < bytes.length && this.#bytes + at < sampleBytes; at += 1) {
      if (this.#head.length < 4) this.#head.push(bytes[at] as number)
      if (bytes[at] === 0) this.#zerosInSample[(this.#bytes + at) % 2 === 0 ? 'even' : 'odd'] += 1
    }
  }

  /**
   * Returns the encoding. Throws BAD_INPUT with the reason if the file is not text or its encoding is ambiguous. `isCut` means
   * that the text continues after the last byte.
   */
  encoding(isCut = false): TextEncoding {
    this.#refuseBinary()
    if (!isCut) this.#utf8.end(this.#line)
    const marked = this.#byMark() ?? this.#byZeros()
    if (marked === 'utf-8') this.#requireUtf8()
    if (marked !== undefined) return marked
    const { stray, strays, sequences } = this.#utf8
    if (stray === undefined) return 'utf-8'
    if (this.#western.isUnlikely())
      throw badInput(
        `the text is neither UTF-8 nor Windows-1252 (see line ${stray.line})`,
        'Save it as UTF-8, or choose its encoding.',
      )
    if (sequences * 10 > strays) throw mixedEncodingError(stray)
    return 'windows-1252'
  }

  /** Returns the encoding that the user chose, if any. Throws BAD_INPUT if that is UTF-8 and the text is not valid UTF-8. */
  encodingAs(chosen: TextEncoding | undefined, isCut = false): TextEncoding {
    if (chosen === undefined) return this.encoding(isCut)
    if (!isCut) this.#utf8.end(this.#line)
    if (chosen === 'utf-8') this.#requireUtf8()
    return chosen
  }

  #requireUtf8(): void {
    if (this.#utf8.stray !== undefined) throw mixedEncodingError(this.#utf8.stray)
  }

  #refuseBinary(): void {
    const found = binaryFiles.find(({ begins }) => begins.every((byte, at) => this.#head[at] === byte))
    if (found !== undefined) throw badInput(`this is not a text file but ${found.is}`, found.hint)
  }

  #byMark(): TextEncoding | undefined {
    const [first, second, third] = this.#head
    if (first === 0xef && second === 0xbb && third === 0xbf) return 'utf-8'
    if (first === 0xff && second === 0xfe) return 'utf-16le'
    return first === 0xfe && second === 0xff ? 'utf-16be' : undefined
  }

  /** Detects UTF-16 without byte order mark: its ASCII characters have a zero byte, always on the same side. */
  #byZeros(): TextEncoding | undefined {
    const { even, odd } = this.#zerosInSample
    const pairs = Math.min(this.#bytes, sampleBytes) / 2
    if (even + odd === 0 || Math.max(even, odd) < pairs / 10 || Math.min(even, odd) > Math.max(even, odd) / 10) return undefined
    return even > odd ? 'utf-16be' : 'utf-16le'
  }
}

const badInput = (message: string, hint: string): FailureError => new FailureError({ code: 'BAD_INPUT', message, hint })

interface Stray {
  readonly byte: number
  readonly line: number
}

const mixedEncodingError = ({ byte, line }: Stray): FailureError =>
  badInput(
    `line ${line} has a byte that is not UTF-8 (0x${byte.toString(16).toUpperCase()}), while the rest of the text is`,
    'Correct that line, or save the whole file as UTF-8.',
  )

/** Validates UTF-8 byte by byte (Unicode, table 3-7). */
class Utf8Check {
  stray: Stray | undefined
  strays = 0
  /**
   * The number of multi-byte characters in common scripts. Accented letters of other encodings rarely look like these by chance.
   */
  sequences = 0
  #lead = 0
  #missing = 0
  #lower = 0x80
  #upper = 0xbf

  get isBetween(): boolean {
    return this.#missing === 0
  }

  take(byte: number, line: number): void {
    if (this.#missing > 0) {
      if (byte >= this.#lower && byte <= this.#upper) return this.#continue()
      this.#note(this.#lead, line)
      this.#missing = 0
    }
    if (byte >= 0x80) this.#begin(byte, line)
  }

  end(line: number): void {
    if (this.#missing > 0) this.#note(this.#lead, line)
    this.#missing = 0
  }

  #continue(): void {
    this.#missing -= 1
    this.#lower = 0x80
    this.#upper = 0xbf
    const isUsual = this.#lead <= 0xc5 || (this.#lead >= 0xce && this.#lead <= 0xd1) || this.#lead >= 0xd7
    if (this.#missing === 0 && isUsual && !(this.#lead >= 0xda && this.#lead <= 0xdf)) this.sequences += 1
  }

  #begin(byte: number, line: number): void {
    this.#lead = byte
    if (byte >= 0xc2 && byte <= 0xdf) this.#missing = 1
    else if (byte >= 0xe0 && byte <= 0xef) this.#missing = 2
    else if (byte >= 0xf0 && byte <= 0xf4) this.#missing = 3
    else return this.#note(byte, line)
    this.#lower = byte === 0xe0 ? 0xa0 : byte === 0xf0 ? 0x90 : 0x80
    this.#upper = byte === 0xed ? 0x9f : byte === 0xf4 ? 0x8f : 0xbf
  }

  #note(byte: number, line: number): void {
    this.stray ??= { byte, line }
    this.strays += 1
  }
}

const undefinedIn1252: ReadonlySet<number> = new Set([0x81, 0x8d, 0x8f, 0x90, 0x9d])
/** ƒ † ‡ ˆ ‰ ˜ are never followed by letters. */
const neverBeforeLetters: ReadonlySet<number> = new Set([0x83, 0x86, 0x87, 0x88, 0x89, 0x98])
/** ä ö ü Ä Ö Ü ß often occur in a row when people test encodings. */
const umlauts: ReadonlySet<number> = new Set([0xe4, 0xf6, 0xfc, 0xc4, 0xd6, 0xdc, 0xdf])

/**
 * Decides whether text that is not UTF-8 looks like Windows-1252. Western languages have one or two accented letters in a row. In
 * Cyrillic, Chinese, Korean and Japanese encodings, whole words consist of such bytes.
 */
class WesternCheck {
  #accents = 0
  #unlikely = 0
  #hasUndefined = false
  #run = 0
  #hasOnlyUmlauts = true
  #previous = 0

  get isBetween(): boolean {
    return this.#run === 0 && this.#previous < 0x80
  }

  take(byte: number): void {
    if (byte >= 0x80) this.#accents += 1
    if (undefinedIn1252.has(byte)) this.#hasUndefined = true
    if (neverBeforeLetters.has(this.#previous) && (byte > 0xa0 || /[a-z]/i.test(String.fromCharCode(byte)))) this.#unlikely += 2
    // Quotation marks and dashes are next to accented letters in every language.
    if (byte > 0xa0) {
      this.#run += 1
      this.#hasOnlyUmlauts &&= umlauts.has(byte)
    } else this.#endRun()
    this.#previous = byte
  }

  #endRun(): void {
    if (this.#run > 2 && !this.#hasOnlyUmlauts) this.#unlikely += this.#run
    this.#run = 0
    this.#hasOnlyUmlauts = true
  }

  isUnlikely(): boolean {
    this.#endRun()
    return this.#hasUndefined || this.#unlikely * 4 > this.#accents
  }
}
