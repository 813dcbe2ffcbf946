import type { FieldNode } from '../survey/field-node.ts'
import { maskText } from './mask-json.ts'

/** Matches the standard escape sequences, which stay, and captures the text between the encoding characters. */
const textPattern = /\\(?:[EFHNRST]|\.br)\\|(?<text>[^^~\\&]+)/g
/** A header segment with the standard encoding characters. */
const messageStart = /^\uFEFF?(?:MSH|FHS|BHS)\|\^~\\&#?\|/
const segmentStart = /^\uFEFF?[A-Z][A-Z\d]{2}\|/

const date = String.raw`(?<year>(?:19|20)\d\d)(?<month>\d\d)(?<day>\d\d)`
const clock = String.raw`(?<hour>\d\d)(?<minute>\d\d)(?<second>\d\d(?:\.\d{1,4})?)?(?<zone>[+-][01]\d(?:00|30|45))?`
const timePattern = new RegExp(`^${date}(?:${clock})?$`)

/** Masks a message of HL7 v2 by its fields, such as `PID-5`. Returns undefined for other text. */
export function maskHl7(hl7Text: string, node: FieldNode): string | undefined {
  if (!messageStart.test(hl7Text)) return undefined
  // The first line break ends segments. Any other kind is part of a text, and the word after it must not stay as a segment's name.
  const terminator = /\r\n?|\n/.exec(hl7Text)?.[0] ?? '\r'
  const maskLine = (line: string) => (segmentStart.test(line) ? maskSegment(line, node) : maskWrappedLine(line, node))
  return hl7Text.split(terminator).map(maskLine).join(terminator)
}

function maskSegment(segment: string, node: FieldNode): string {
  const fields = segment.split('|')
  const start = fields.shift() as string
  // The name may follow a byte order mark.
  const name = start.slice(-3)
  // In a header, the first separator counts as a field.
  const firstNumber = /^(?:MSH|FHS|BHS)$/.test(name) ? 2 : 1
  const masked = fields.map((field, index) => maskField(field, node, `${name}-${firstNumber + index}`))
  return [start, ...masked].join('|')
}

/** A line that is no segment continues a field, but it is uncertain which. */
const maskWrappedLine = (line: string, node: FieldNode): string =>
  line.replace(/[^|]+/g, field => maskField(field, node, 'wrapped'))

function maskField(field: string, node: FieldNode, name: string): string {
  return field.replace(textPattern, (match, text: string | undefined) => {
    if (text === undefined) return match
    return maskComponent(text, node.member(name)) ?? text
  })
}

/** A time is masked in ISO 8601, so that it stays valid. It is first masked as it is written, so that its copies are found. */
function maskComponent(text: string, node: FieldNode): string | undefined {
  const masked = maskText(text, node, 1)
  const time = timePattern.exec(text)?.groups
  if (masked === undefined || time === undefined) return masked
  const maskedTime = node.visitValue(formatIsoTime(time), 'text')?.replace(/[-T:]/g, '') ?? ''
  return timePattern.test(maskedTime) ? maskedTime + (time['zone'] ?? '') : masked
}

function formatIsoTime({ year, month, day, hour, minute, second }: Partial<Record<string, string>>): string {
  const isoDate = `${year}-${month}-${day}`
  if (hour === undefined) return isoDate
  return second === undefined ? `${isoDate}T${hour}:${minute}` : `${isoDate}T${hour}:${minute}:${second}`
}
