// Masks messages of HL7 v2. A message has one segment per line, which is a name followed by fields, as in
// `PID|1||4711||Doe^Jane`. A field is named after its segment and position, so `Doe^Jane` is `PID-5`. Its components, `Doe` and
// `Jane`, are masked separately, and all separators stay.
// A `FieldNode` stands for one field path, and replaces its values if a rule says so. `node.member(name)` returns the node of a child.
import type { FieldNode } from '../survey/field-node.ts'
import { maskText } from './mask-json.ts'

/** Matches either an escape sequence such as `\F\`, which stays, or the text between the separators `^`, `~`, `\` and `&`. */
const textPattern = /\\(?:[EFHNRST]|\.br)\\|(?<text>[^^~\\&]+)/g
/** The start of a header segment that declares the standard separators: `MSH|^~\&|`. `\uFEFF` is a byte order mark. */
const messageStart = /^\uFEFF?(?:MSH|FHS|BHS)\|\^~\\&#?\|/
const segmentNameChars = 3
/** How deeply a field is nested in the record's value. `maskText` needs this for JSON that a field may contain. */
const fieldDepth = 1
/** A segment's name and first separator, such as `PID|`. */
const segmentStart = /^\uFEFF?[A-Z][A-Z\d]{2}\|/

const date = String.raw`(?<year>(?:19|20)\d\d)(?<month>\d\d)(?<day>\d\d)`
const clock = String.raw`(?<hour>\d\d)(?<minute>\d\d)(?<second>\d\d(?:\.\d{1,4})?)?(?<zone>[+-][01]\d(?:00|30|45))?`
/** A date with an optional time and zone, such as `19800131` or `19800131235900+0100`. */
const timePattern = new RegExp(`^${date}(?:${clock})?$`)

/** Masks a message of HL7 v2 by its fields, such as `PID-5`. Returns undefined for other text. */
export function maskHl7(hl7Text: string, node: FieldNode): string | undefined {
  if (!messageStart.test(hl7Text)) return undefined
  // The first line break (CR, LF or CRLF) determines how all segments end. Other line breaks belong to a field's text: splitting there
  // could make a private word look like the name of a segment, and such names are not masked.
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
  // Masking also remembers the value, to find copies of it in other fields. So even a time is first masked in its original spelling.
  const masked = maskText(text, node, fieldDepth)
  const time = timePattern.exec(text)?.groups
  if (masked === undefined || time === undefined) return masked
  return maskTime(time, node) ?? masked
}

/** Masks a time such as `19800131` in its ISO 8601 form, so that the pseudonym is a valid time. Returns undefined if that fails. */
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
