import { ChunkDecoder, type OtherEncoding } from '../../../shared/text/decode-text.ts'
import { encodedText } from '../encoded-text.ts'
import { hasControlBytes, readText } from '../text.ts'
import { type Guess, isMarkup, isOtherBinary, type SampledValue, measureShare } from './guess.ts'

const matchShare = (text: string, pattern: RegExp): number => (text.match(pattern)?.length ?? 0) / Math.max(1, text.length)

/** Tests of the non-ASCII characters of correctly decoded text. Chinese is last, because most pairs of bytes are Chinese characters. */
const scripts: readonly (readonly [OtherEncoding, (text: string) => boolean])[] = [
  ['shift_jis', text => matchShare(text, /[ぁ-ヶ]/g) >= 0.2],
  ['euc-kr', text => text.length >= 12 && matchShare(text, /[가-힣]/g) >= 0.95],
  ['windows-1251', text => text.length >= 8 && matchShare(text, /[а-яё]/g) >= 0.75],
  ['gb18030', text => matchShare(text, /[一-龥、-】！-～]/g) >= 0.9],
  ['big5', text => matchShare(text, /[一-龥、-】！-～]/g) >= 0.9],
]

/** The common characters of GBK, read as Latin-1. */
const commonChinese = /^(?:[^\x80-\xff]|[\xa1-\xd7][\xa1-\xfe])*$/
/** Polish and Czech letters of Windows-1250, read as Latin-1. */
const centralEuropean = /[a-z][³¹¿¥£¾¼\x9c\x9f]|[³¹¥£ì\x8c][a-z]|ø[íá]/i
/** Turkish letters of Windows-1254, read as Latin-1. Among Western languages, only Icelandic and Faroese use these bytes. */
const turkish = /[ðýþ]/i

/** Decides on the encoding of the distinct values that are not UTF-8 but could be text. `others` are the rest of the sample. */
export function guessEncoding(candidates: readonly SampledValue[], others: readonly SampledValue[]): Guess {
  // Some values of a binary format have no control characters by chance.
  const isTextTopic = candidates.length > 4 * others.filter(isOtherBinary).length
  const values = candidates.map(({ bytes }) => bytes).filter(bytes => isTextTopic || isMarkup(bytes))
  if (values.length === 0) return {}
  const [name, ...alternatives] = rankEncodings(values)
  if (name === undefined) return {}
  const reason = 'not UTF-8, like other text in this topic'
  const recognise = (bytes: Uint8Array, isWhole: boolean) =>
    readText(bytes, isWhole) === undefined && !hasControlBytes(bytes) && (isTextTopic || isMarkup(bytes)) ? reason : undefined
  const decoder = { ...encodedText(name), recognise }
  if (name === 'windows-1252' && values.some(bytes => turkish.test(bytes.toString('latin1')))) {
    const unsupported = 'text in another encoding, such as Windows-1254 (Turkish)'
    return { decoder, ambiguity: { current: name, others: [...alternatives, 'hex'], unsupported } }
  }
  return alternatives.length > 0 ? { decoder, ambiguity: { current: name, others: alternatives } } : { decoder }
}

/** Returns the encodings that fit, the likeliest first; none if the values are not text. */
function rankEncodings(values: readonly Buffer[]): OtherEncoding[] {
  const raw = values.map(bytes => bytes.toString('latin1')).join('\n')
  const valid = scripts.flatMap(([name, isScript]) => {
    const text = values
      .map(bytes => new ChunkDecoder(name).take(bytes))
      .join('')
      .replace(/\p{ASCII}/gu, '')
    return /[\ufffd\p{Co}\p{Cc}]/u.test(text) ? [] : [{ name, isScript: isScript(text) }]
  })
  const likely = valid.filter(({ isScript }) => isScript).map(({ name }) => name)
  const all = [...new Set([...likely, ...valid.map(({ name }) => name)])]
  // Western words have one or two accented letters in a row. In other scripts, whole words consist of such bytes.
  const isWestern =
    !/[\x81\x8f\x90]/.test(raw) && matchShare(raw, /[\x80-\xff](?=[\x80-\xff]{2})/g) <= matchShare(raw, /[\x80-\xff]/g) / 8
  const isChinese = commonChinese.test(raw) && likely.includes('gb18030')
  const hasMarkup = values.some(isMarkup)
  if (isWestern && (hasMarkup || matchShare(raw, /[\w ]/g) >= 0.5)) {
    if (isChinese) return /[a-z][\x80-\xff]/i.test(raw) ? ['windows-1252', 'gb18030'] : ['gb18030', 'windows-1252']
    return centralEuropean.test(raw) ? ['windows-1252', 'windows-1250'] : ['windows-1252']
  }
  const pairs = [...new Set(raw.match(/[\x80-\xff]./g))]
  const common = pairs.filter(pair => commonChinese.test(pair))
  // Korean has the same byte pairs as common Chinese characters, but none from C9 on.
  const isClear = common.length >= Math.max(6, 0.8 * pairs.length) && measureShare(common, pair => pair >= '\xc9') >= 0.1
  if (isClear && likely[0] === 'gb18030') return ['gb18030']
  if (hasMarkup || isChinese || (likely.length > 0 && raw.length >= 8)) return [...all, 'windows-1252']
  return []
}
