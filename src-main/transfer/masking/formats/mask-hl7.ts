// Masks messages of HL7 v2. A message has one segment per line, which is a name followed by fields, as in
// `PID|1||4711||Doe^Jane`. A field is named after its segment and position, so `Doe^Jane` is `PID-5`. Its components, `Doe` and
// `Jane`, are masked separately, and all separators stay. `node.member` returns the node of a field, which decides whether its values are masked.
import type { FieldNode } from '../survey/field-node.ts'
import { maskText } from './mask-json.ts'

/** Matches the standard escape sequences, which stay, and captures the text between the encoding characters. */
const textPattern = /\\(?:[EFHNRST]|\.br)\\|(?<text>[^^~\\&]+)/g
/** A header segment with the standard encoding characters. */
const messageStart = /^\uFEFF?(?:MSH|FHS|BHS)\|\^~\\&#?\|/
const segmentNameChars = 3
/** The `depth` of a field below the record's value. */
const fieldDepth = 1
const segmentStart = /^\uFEFF?[A-Z][A-Z\d]{2}\|/

const date = String.raw`(?<year>(?:19|20)\d\d)(?<month>\d\d)(?<day>\d\d)`
const clock = String.raw`(?<hour>\d\d)(?<minute>\d\d)(?<second>\d\d(?:\.\d{1,4})?)?(?<zone>[+-][01]\d(?:00|30|45))?`
const timePattern = new RegExp(`^${date}(?:${clock})?$`)

/** Masks a message of HL7 v2 by its fields, such as `PID-5`. Returns undefined for other text. */
export function maskHl7(hl7Text: string, node: FieldNode): string | undefined {
  if (!messageStart.test(hl7Text)) return undefined
  // The kind of the first line break is taken to end all segments. Any other kind is part of a text. Splitting there could make
  // a private word look like the name of a segment, which is not masked.
  const terminator = /\r\n?|\n/.exec(hl7Text)?.[0] ?? '\r'
  const maskLine = (line: string) => (segmentStart.test(line) ? maskSegment(line, node) : maskWrappedLine(line, node))
  return hl7Text.split(terminator).map(maskLine).join(terminator)
}

function maskSegment(segment: string, node: FieldNode): string {
  const fields = segment.split('|')
  const segmentPrefix = fields.shift() as string
  // The name may follow a byte order mark.
  const name = segmentPrefix.slice(-segmentNameChars)
  // In a header, the first separator counts as a field.
  const firstFieldNumber = /^(?:MSH|FHS|BHS)$/.test(name) ? 2 : 1
  const masked = fields.map((field, index) => maskField(field, node, `${name}-${firstFieldNumber + index}`))
  return [segmentPrefix, ...masked].join('|')
}

/** A line that is not a segment continues some field of the previous one. Its text is masked under the field name `wrapped`. */
const maskWrappedLine = (line: string, node: FieldNode): string =>
  line.replace(/[^|]+/g, field => maskField(field, node, 'wrapped'))

function maskField(field: string, node: FieldNode, name: string): string {
  return field.replace(textPattern, (match, text: string | undefined) => {
    if (text === undefined) return match
    return maskComponent(text, node.member(name)) ?? text
  })
}

/** Returns undefined to keep the component. */
function maskComponent(text: string, node: FieldNode): string | undefined {
  // Even a time is first masked as it is written, so that other fields are searched for copies with that spelling.
  const masked = maskText(text, node, fieldDepth)
  const time = timePattern.exec(text)?.groups
  if (masked === undefined || time === undefined) return masked
  return maskTime(time, node) ?? masked
}

/** Masks a time such as `19800131` in its ISO 8601 form, so that the pseudonym is a valid time. Returns undefined if it is not. */
function maskTime(time: Partial<Record<string, string>>, node: FieldNode): string | undefined {
  const maskedIsoTime = node.visitValue(formatIsoTime(time), 'text')
  if (maskedIsoTime === undefined) return undefined
  const maskedTime = maskedIsoTime.replace(/[-T:]/g, '')
  return timePattern.test(maskedTime) ? maskedTime + (time['zone'] ?? '') : undefined
}

function formatIsoTime({ year, month, day, hour, minute, second }: Partial<Record<string, string>>): string {
  const isoDate = `${year}-${month}-${day}`
  if (hour === undefined) return isoDate
  return second === undefined ? `${isoDate}T${hour}:${minute}` : `${isoDate}T${hour}:${minute}:${second}`
}
