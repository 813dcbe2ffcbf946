// A condition on a whole key, value or header, such as `key:A-1`, must match what the user sees and would type. That can differ from the
// decoded text, so this file lists every form to compare with. Each form is a JSON string, as the tests of a condition expect.
import type { Condition } from '../../shared/query/query-node.ts'
import { isJson, minifyJson, parseString } from '../../shared/json/json-scanner.ts'
import type { Decoding } from '../../formats/decoders/decoding.ts'
import type { JsonToken } from '../../formats/json/json-path.ts'
import type { LogRecord } from '../../formats/log-record.ts'

type ShownFormsReader = (values: readonly JsonToken[], record: LogRecord) => readonly string[]

/** Returns undefined for other fields, whose values are compared as they are. */
export function createShownFormsReader({ field, test }: Condition, decoding: Decoding): ShownFormsReader | undefined {
  if (field.root === 'header') return toShownTexts
  const isWholePart = 'steps' in field && field.steps.length === 0
  if (!isWholePart) return undefined
  if (field.root === 'value') return values => toShownTexts(values).flatMap(withTypedForms)
  const isOrderComparison = test.kind === 'compare' && /[<>]/.test(test.operator)
  return (values, record) => listKeyTexts(toShownTexts(values), record, decoding, isOrderComparison).flatMap(withTypedForms)
}

/** A key of Kafka Streams, such as a windowed one, also matches by its inner key and by its row's text. It is ordered by the inner key. */
function listKeyTexts(shownTexts: string[], record: LogRecord, decoding: Decoding, isOrderComparison: boolean): string[] {
  const streamsForms = record.key === null ? undefined : decoding.listKeyForms(record.key, record)
  if (streamsForms === undefined) return shownTexts
  const [innerKey, rowText] = streamsForms
  return isOrderComparison ? [JSON.stringify(innerKey)] : [JSON.stringify(innerKey), JSON.stringify(rowText), ...shownTexts]
}

const toShownTexts = (values: readonly JsonToken[]): string[] => values.map(value => removeByteOrderMark(String(value)))

/** Rows and the inspector don't show a byte order mark, so nobody would type it. */
const removeByteOrderMark = (jsonString: string): string =>
  jsonString.startsWith('"\uFEFF') ? `"${jsonString.slice(2)}` : jsonString

/** Matches a JSON string whose content starts with a quote, a brace or a bracket. */
const holdsJson = /^"(?:\\"|[{[])/

/** Returns the string, plus the shorter form that a user would type if its content is itself JSON. */
function withTypedForms(jsonString: string): readonly string[] {
  const content = holdsJson.test(jsonString) ? parseString(jsonString) : undefined
  if (content === undefined) return [jsonString]
  // Kafka Connect and Avro keys are shown in quotes, so `"A-1"` also matches as `A-1`.
  if (content.startsWith('"')) return parseString(content) === undefined ? [jsonString] : [jsonString, content]
  // Rows show JSON without its spaces, so `{ "a": 1 }` also matches as `{"a":1}`.
  return /\s/.test(content) && isJson(content) ? [jsonString, JSON.stringify(minifyJson(content))] : [jsonString]
}
