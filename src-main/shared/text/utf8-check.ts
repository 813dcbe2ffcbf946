// Validates UTF-8 byte by byte, following table 3-7 of the Unicode standard. A character beyond ASCII has a *lead byte*, which gives its
// length, and one to three *continuation bytes* from 0x80 to 0xBF. For example, `ä` is C3 A4. In Windows-1252 it is E4, which UTF-8
// reads as a lead byte whose continuation bytes are missing.

export interface InvalidByte {
  readonly byte: number
  readonly line: number
}

export class Utf8Check {
  firstInvalidByte: InvalidByte | undefined
  invalidByteCount = 0
  /**
   * The number of valid multi-byte characters in common scripts. Characters of rare scripts are not counted, because those are more
   * likely to be accented letters of another encoding that are valid UTF-8 by chance.
   */
  commonCharacterCount = 0
  /** The lead byte of the current character. */
  #lead = 0
  /** How many continuation bytes the current character still needs. */
  #missingBytes = 0
  /** The valid range of the next continuation byte. */
  #nextByteMin = 0x80
  #nextByteMax = 0xbf

  /** True between two characters. */
  get isIdle(): boolean {
    return this.#missingBytes === 0
  }

  take(byte: number, line: number): void {
    if (this.#missingBytes > 0) {
      if (byte >= this.#nextByteMin && byte <= this.#nextByteMax) return this.#continue()
      // The character is incomplete. Its lead byte counts as invalid, and this byte may begin the next character.
      this.#noteInvalidByte(this.#lead, line)
      this.#missingBytes = 0
    }
    if (byte >= 0x80) this.#begin(byte, line)
  }

  /** Call this at the end of the text, where an incomplete character is invalid. */
  end(line: number): void {
    if (this.#missingBytes > 0) this.#noteInvalidByte(this.#lead, line)
    this.#missingBytes = 0
  }

  #continue(): void {
    this.#missingBytes -= 1
    this.#nextByteMin = 0x80
    this.#nextByteMax = 0xbf
    if (this.#missingBytes === 0 && isCommonScript(this.#lead)) this.commonCharacterCount += 1
  }

  #begin(byte: number, line: number): void {
    this.#lead = byte
    if (byte >= 0xc2 && byte <= 0xdf) this.#missingBytes = 1
    else if (byte >= 0xe0 && byte <= 0xef) this.#missingBytes = 2
    else if (byte >= 0xf0 && byte <= 0xf4) this.#missingBytes = 3
    else return this.#noteInvalidByte(byte, line)
    this.#nextByteMin = 0x80
    this.#nextByteMax = 0xbf
    // Four lead bytes narrow the range, which rules out overlong forms, surrogates and code points beyond U+10FFFF.
    if (byte === 0xe0) this.#nextByteMin = 0xa0
    else if (byte === 0xf0) this.#nextByteMin = 0x90
    else if (byte === 0xed) this.#nextByteMax = 0x9f
    else if (byte === 0xf4) this.#nextByteMax = 0x8f
  }

  #noteInvalidByte(byte: number, line: number): void {
    this.firstInvalidByte ??= { byte, line }
    this.invalidByteCount += 1
  }
}

/** Whether a valid lead byte starts a character of a common script. */
function isCommonScript(lead: number): boolean {
  const isLatin = lead <= 0xc5
  const isGreekOrCyrillic = lead >= 0xce && lead <= 0xd1
  const isHebrewOrArabic = lead >= 0xd7 && lead <= 0xd9
  const hasThreeOrFourBytes = lead >= 0xe0
  return isLatin || isGreekOrCyrillic || isHebrewOrArabic || hasThreeOrFourBytes
}
