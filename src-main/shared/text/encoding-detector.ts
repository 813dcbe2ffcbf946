// Detects whether a file is UTF-8, UTF-16 or Windows-1252. A byte order mark decides first, then the zero bytes of UTF-16, then whether
// the text is valid UTF-8. A "stray" is a byte that is not part of a valid UTF-8 sequence.
import { FailureError } from '../../contract/failure.ts'
import type { TextEncoding } from './decode-text.ts'

/** The number of bytes that are checked for alternating zeros. */
const sampleBytes = 65_536
/** Enough for a byte order mark, and for the signature of each binary file type. */
const headBytes = 4
const lineFeed = 10
const carriageReturn = 13
/** A text with fewer strays than this for each plausible UTF-8 character is damaged UTF-8 rather than Windows-1252. */
const straysPerCharacterMin = 10

/** Binary file types, with their first bytes. */
const binaryFiles: readonly { readonly begins: readonly number[]; readonly description: string; readonly hint: string }[] = [
  {
    begins: [0x50, 0x4b, 0x03, 0x04],
    description: 'an Excel workbook or another ZIP file',
    hint: 'Save a workbook as “CSV UTF-8” first, or unpack the ZIP file.',
  },
  {
    begins: [0xd0, 0xcf, 0x11, 0xe0],
    description: 'an old Excel workbook',
    hint: 'Save it as “CSV UTF-8” in a spreadsheet program first.',
  },
  { begins: [0x1f, 0x8b], description: 'a gzip archive', hint: 'Unpack it first.' },
  { begins: [0x28, 0xb5, 0x2f, 0xfd], description: 'a zstd archive', hint: 'Unpack it first.' },
  { begins: [0x50, 0x41, 0x52, 0x31], description: 'a Parquet file', hint: 'Convert it to CSV or JSON lines first.' },
  {
    begins: [0x4f, 0x62, 0x6a, 0x01],
    description: 'an Avro file',
    hint: 'Convert it to JSON lines first, for example with “avro-tools tojson”.',
  },
]

/** Detects the encoding of a text chunk by chunk, in constant memory. */
export class EncodingDetector {
  readonly #head: number[] = []
  #byteCount = 0
  readonly #zerosInSample = { even: 0, odd: 0 }
  readonly #utf8 = new Utf8Check()
  readonly #western = new WesternCheck()
  #line = 1
  #wasCarriageReturn = false

  take(bytes: Uint8Array): void {
    if (this.#byteCount < sampleBytes) this.#sample(bytes)
    this.#byteCount += bytes.length
    for (let at = 0; at < bytes.length; at += 1) {
      const byte = bytes[at] as number
      // Most characters are plain ASCII, which changes nothing unless a check is waiting for the next byte.
      if (byte > carriageReturn && byte < 0x80 && this.#utf8.isIdle && this.#western.isIdle && !this.#wasCarriageReturn) continue
      this.#utf8.take(byte, this.#line)
      this.#western.take(byte)
      if (byte === carriageReturn || (byte === lineFeed && !this.#wasCarriageReturn)) this.#line += 1
      this.#wasCarriageReturn = byte === carriageReturn
    }
  }

  #sample(bytes: Uint8Array): void {
    for (let at = 0; at < bytes.length && this.#byteCount + at < sampleBytes; at += 1) {
      if (this.#head.length < headBytes) this.#head.push(bytes[at] as number)
      if (bytes[at] === 0) this.#zerosInSample[(this.#byteCount + at) % 2 === 0 ? 'even' : 'odd'] += 1
    }
  }

  /**
   * Returns the encoding. Throws BAD_INPUT with the reason if the file is not text or its encoding is ambiguous. `isCut` means
   * that the text continues after the last byte.
   */
  encoding(isCut = false): TextEncoding {
    this.#rejectBinary()
    if (!isCut) this.#utf8.end(this.#line)
    const unicodeEncoding = this.#detectByMark() ?? this.#detectByZeros()
    if (unicodeEncoding === 'utf-8') this.#requireUtf8()
    if (unicodeEncoding !== undefined) return unicodeEncoding
    const { firstStray, strays, plausibleCharacters } = this.#utf8
    if (firstStray === undefined) return 'utf-8'
    if (this.#western.isUnlikely())
      throw badInput(
        `the text is neither UTF-8 nor Windows-1252 (see line ${firstStray.line})`,
        'Save it as UTF-8, or choose its encoding.',
      )
    if (plausibleCharacters * straysPerCharacterMin > strays) throw mixedEncodingError(firstStray)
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
    if (this.#utf8.firstStray !== undefined) throw mixedEncodingError(this.#utf8.firstStray)
  }

  #rejectBinary(): void {
    const found = binaryFiles.find(({ begins }) => begins.every((byte, at) => this.#head[at] === byte))
    if (found !== undefined) throw badInput(`this is not a text file but ${found.description}`, found.hint)
  }

  #detectByMark(): TextEncoding | undefined {
    const [first, second, third] = this.#head
    if (first === 0xef && second === 0xbb && third === 0xbf) return 'utf-8'
    if (first === 0xff && second === 0xfe) return 'utf-16le'
    return first === 0xfe && second === 0xff ? 'utf-16be' : undefined
  }

  /** Detects UTF-16 without byte order mark: its ASCII characters have a zero byte, always on the same side. */
  #detectByZeros(): TextEncoding | undefined {
    const { even, odd } = this.#zerosInSample
    const pairs = Math.min(this.#byteCount, sampleBytes) / 2
    const hasFewZeros = even + odd === 0 || Math.max(even, odd) < pairs / 10
    const hasZerosOnBothSides = Math.min(even, odd) > Math.max(even, odd) / 10
    if (hasFewZeros || hasZerosOnBothSides) return undefined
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

/** Whether a valid lead byte starts a character of a common script. */
function isCommonScript(lead: number): boolean {
  const isLatin = lead <= 0xc5
  const isGreekOrCyrillic = lead >= 0xce && lead <= 0xd1
  const isHebrewOrArabic = lead >= 0xd7 && lead <= 0xd9
  const hasThreeOrFourBytes = lead >= 0xe0
  return isLatin || isGreekOrCyrillic || isHebrewOrArabic || hasThreeOrFourBytes
}

/** Validates UTF-8 byte by byte (Unicode, table 3-7). */
class Utf8Check {
  firstStray: Stray | undefined
  strays = 0
  /**
   * The number of multi-byte characters in common scripts. Accented letters of other encodings rarely look like these by chance.
   */
  plausibleCharacters = 0
  /** The first byte of the current sequence, how many bytes it still needs, and the valid range of the next one. */
  #lead = 0
  #missingBytes = 0
  #lower = 0x80
  #upper = 0xbf

  get isIdle(): boolean {
    return this.#missingBytes === 0
  }

  take(byte: number, line: number): void {
    if (this.#missingBytes > 0) {
      if (byte >= this.#lower && byte <= this.#upper) return this.#continue()
      this.#noteStray(this.#lead, line)
      this.#missingBytes = 0
    }
    if (byte >= 0x80) this.#begin(byte, line)
  }

  end(line: number): void {
    if (this.#missingBytes > 0) this.#noteStray(this.#lead, line)
    this.#missingBytes = 0
  }

  #continue(): void {
    this.#missingBytes -= 1
    this.#lower = 0x80
    this.#upper = 0xbf
    if (this.#missingBytes === 0 && isCommonScript(this.#lead)) this.plausibleCharacters += 1
  }

  #begin(byte: number, line: number): void {
    this.#lead = byte
    if (byte >= 0xc2 && byte <= 0xdf) this.#missingBytes = 1
    else if (byte >= 0xe0 && byte <= 0xef) this.#missingBytes = 2
    else if (byte >= 0xf0 && byte <= 0xf4) this.#missingBytes = 3
    else return this.#noteStray(byte, line)
    this.#lower = 0x80
    this.#upper = 0xbf
    // Four lead bytes narrow the range, which rules out overlong forms, surrogates and code points beyond U+10FFFF.
    if (byte === 0xe0) this.#lower = 0xa0
    else if (byte === 0xf0) this.#lower = 0x90
    else if (byte === 0xed) this.#upper = 0x9f
    else if (byte === 0xf4) this.#upper = 0x8f
  }

  #noteStray(byte: number, line: number): void {
    this.firstStray ??= { byte, line }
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
  #nonAsciiBytes = 0
  /** The bytes in combinations that Western text rarely has. */
  #unlikelyBytes = 0
  #hasUndefined = false
  /** The number of bytes above 0xA0 in a row, which are mostly accented letters. */
  #runLength = 0
  #hasOnlyUmlauts = true
  #previous = 0

  get isIdle(): boolean {
    return this.#runLength === 0 && this.#previous < 0x80
  }

  take(byte: number): void {
    if (byte >= 0x80) this.#nonAsciiBytes += 1
    if (undefinedIn1252.has(byte)) this.#hasUndefined = true
    if (neverBeforeLetters.has(this.#previous) && (byte > 0xa0 || /[a-z]/i.test(String.fromCharCode(byte))))
      this.#unlikelyBytes += 2
    // Quotation marks and dashes (up to 0xA0) are next to accented letters in every language, so they end a run.
    if (byte > 0xa0) {
      this.#runLength += 1
      this.#hasOnlyUmlauts &&= umlauts.has(byte)
    } else this.#endRun()
    this.#previous = byte
  }

  #endRun(): void {
    if (this.#runLength > 2 && !this.#hasOnlyUmlauts) this.#unlikelyBytes += this.#runLength
    this.#runLength = 0
    this.#hasOnlyUmlauts = true
  }

  /** True if a byte is undefined in Windows-1252, or if the unlikely bytes exceed a quarter of those beyond ASCII. */
  isUnlikely(): boolean {
    this.#endRun()
    return this.#hasUndefined || this.#unlikelyBytes * 4 > this.#nonAsciiBytes
  }
}
