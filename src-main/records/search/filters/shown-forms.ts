// A search condition on a whole key, value or header, such as `key:A-1`, must match what the user sees and would type. That can differ
// from the decoded text. For example, an Avro key decodes to `"A-1"` with the quotes, but users type A-1 without them. So this file lists
// all *forms* of a text, and the condition is tested against each.
// Conditions compare JSON values, so every text here is encoded as a JSON string: A-1 is `"A-1"`, and that Avro key is `"\"A-1\""`.
import type { Condition } from '../../../shared/query/query-node.ts'
import { isJson, minifyJson, parseString } from '../../../shared/json/json-scanner.ts'
import type { Decoding } from '../../../formats/decoders/decoding.ts'
import type { JsonToken } from '../../../formats/json/json-path.ts'
import type { LogRecord } from '../../../formats/log-record.ts'

/** `values` is what the condition's field holds in the record. It is a list, because a header can occur several times. */
type ShownFormsReader = (values: readonly JsonToken[], record: LogRecord) => readonly string[]

/** Returns undefined for any other field, such as `offset` or `value.total`. Its values are compared as they are. */
export function createShownFormsReader({ field, test }: Condition, decoding: Decoding): ShownFormsReader | undefined {
  if (field.root === 'header') return toShownTexts
  // `steps` is the path within a key or value, such as `['total']`.
  const isWholeKeyOrValue = 'steps' in field && field.steps.length === 0
  if (!isWholeKeyOrValue) return undefined
  if (field.root === 'value') return values => toShownTexts(values).flatMap(withShorterForm)
  const isOrderComparison = test.kind === 'compare' && /[<>]/.test(test.operator)
  return (values, record) => listKeyTexts(toShownTexts(values), record, decoding, isOrderComparison).flatMap(withShorterForm)
}

/**
 * Kafka Streams may wrap a key, for example to add its window. Such a key has two more forms: the inner key alone, and the text that the
 * Messages table shows. A comparison with `<` or `>` uses only the inner key.
 */
function listKeyTexts(shownTexts: string[], record: LogRecord, decoding: Decoding, isOrderComparison: boolean): string[] {
  const wrappedKeyForms = record.key === null ? undefined : decoding.listKeyForms(record.key, record)
  if (wrappedKeyForms === undefined) return shownTexts
  const [innerKey, tableText] = wrappedKeyForms
  return isOrderComparison ? [JSON.stringify(innerKey)] : [JSON.stringify(innerKey), JSON.stringify(tableText), ...shownTexts]
}

const toShownTexts = (values: readonly JsonToken[]): string[] => values.map(value => removeByteOrderMark(String(value)))

/** The UI doesn't show a byte order mark, so nobody would type it. In a JSON string, it follows the opening quote. */
const removeByteOrderMark = (jsonString: string): string =>
  jsonString.startsWith('"\uFEFF') ? `"${jsonString.slice(2)}` : jsonString

/** Matches a JSON string whose text starts with a quote, a brace or a bracket, and so may itself be JSON. */
const mayHoldJson = /^"(?:\\"|[{[])/

/** Returns the string itself. If its text is JSON, this adds the shorter form that a user would type. */
function withShorterForm(jsonString: string): readonly string[] {
  const text = mayHoldJson.test(jsonString) ? parseString(jsonString) : undefined
  const shorterForm = text === undefined ? undefined : findShorterForm(text)
  return shorterForm === undefined ? [jsonString] : [jsonString, shorterForm]
}

/** Takes a plain text, and returns its shorter form as a JSON string. Undefined if it has none. */
function findShorterForm(text: string): string | undefined {
  if (text.startsWith('"')) {
    // The shorter form of `"A-1"` is A-1. Encoding that as a JSON string would only put the quotes back, so the text is returned as it is.
    const isValidJsonString = parseString(text) !== undefined
    return isValidJsonString ? text : undefined
  }
  // The table shows JSON without its spaces, so the shorter form of `{ "a": 1 }` is `{"a":1}`.
  const isJsonWithSpaces = /\s/.test(text) && isJson(text)
  return isJsonWithSpaces ? JSON.stringify(minifyJson(text)) : undefined
}
