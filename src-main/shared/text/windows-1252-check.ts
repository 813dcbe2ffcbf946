// Judges whether a text that is not UTF-8 looks like Windows-1252, or like some other legacy encoding. Western languages have one or two
// accented letters in a row, as in `Größe`. In Cyrillic, Chinese, Korean and Japanese encodings, whole words consist of such bytes:
// `Привет` in Windows-1251 would be read as `Ïðèâåò`.

const undefinedIn1252: ReadonlySet<number> = new Set([0x81, 0x8d, 0x8f, 0x90, 0x9d])
/** In Windows-1252, these bytes are the symbols ƒ † ‡ ˆ ‰ ˜, which Western text does not put before a letter. */
const neverBeforeLetters: ReadonlySet<number> = new Set([0x83, 0x86, 0x87, 0x88, 0x89, 0x98])
/** ä ö ü Ä Ö Ü ß. A long run of these is not suspicious, because people type them in a row to test encodings. */
const umlauts: ReadonlySet<number> = new Set([0xe4, 0xf6, 0xfc, 0xc4, 0xd6, 0xdc, 0xdf])

const mayBeLetter = (byte: number): boolean => byte > 0xa0 || /[a-z]/i.test(String.fromCharCode(byte))

export class Windows1252Check {
  #nonAsciiBytes = 0
  /** The bytes in combinations that Western text rarely has. */
  #unlikelyBytes = 0
  #hasUndefinedByte = false
  /** The length of the current *run*: a sequence of bytes above 0xA0, which are mostly accented letters. */
  #runLength = 0
  #runHasOnlyUmlauts = true
  #previous = 0

  /** True if the previous byte was ASCII. */
  get isIdle(): boolean {
    return this.#runLength === 0 && this.#previous < 0x80
  }

  take(byte: number): void {
    if (byte >= 0x80) this.#nonAsciiBytes += 1
    if (undefinedIn1252.has(byte)) this.#hasUndefinedByte = true
    // Both the symbol and the letter after it count as unlikely.
    if (neverBeforeLetters.has(this.#previous) && mayBeLetter(byte)) this.#unlikelyBytes += 2
    // Quotation marks and dashes (up to 0xA0) are next to accented letters in every language, so they end a run.
    if (byte > 0xa0) {
      this.#runLength += 1
      this.#runHasOnlyUmlauts &&= umlauts.has(byte)
    } else this.#endRun()
    this.#previous = byte
  }

  #endRun(): void {
    if (this.#runLength > 2 && !this.#runHasOnlyUmlauts) this.#unlikelyBytes += this.#runLength
    this.#runLength = 0
    this.#runHasOnlyUmlauts = true
  }

  /**
   * Call this at the end of the text, because it ends the last run. True if a byte is undefined in Windows-1252, or if the unlikely bytes
   * exceed a quarter of those beyond ASCII.
   */
  isUnlikely(): boolean {
    this.#endRun()
    return this.#hasUndefinedByte || this.#unlikelyBytes * 4 > this.#nonAsciiBytes
  }
}
