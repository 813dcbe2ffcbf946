import type { FieldNode } from './field-node.ts'
import { maskText } from './mask-json.ts'

/** Matches the standard escape sequences, which stay, and captures the text between the encoding characters. */
const textPattern = /\\(?:[EFHNRST]|\.br)\\|([^^~\\&]+)/g
const timePattern = /^((?:19|20)\d\d)(\d\d)(\d\d)(?:(\d\d)(\d\d)(\d\d(?:\.\d{1,4})?)?([+-][01]\d(?:00|30|45))?)?$/

/** Masks a message of HL7 v2 by its fields, such as `PID-5`. Returns undefined for other text. */
export function maskHl7(message: string, node: FieldNode): string | undefined {
  if (!/^(?:MSH|FHS|BHS)\|\^~\\&#?\|/.test(message)) return undefined
  // Any other line break is part of a text, and the word after it must not stay as the name of a segment.
  const terminator = /\r\n?|\n/.exec(message)?.[0] ?? '\r'
  const segments = message.split(terminator)
  if (!segments.every(segment => /^(?:[A-Z][A-Z\d]{2}\||\s*$)/.test(segment))) return undefined
  return segments.map(segment => maskSegment(segment, node)).join(terminator)
}

function maskSegment(segment: string, node: FieldNode): string {
  const [name = '', ...fields] = segment.split('|')
  // In a header, the first separator counts as a field.
  const first = /^(?:MSH|FHS|BHS)$/.test(name) ? 2 : 1
  const maskField = (field: string, at: number) =>
    field.replace(textPattern, (all, text?: string) => (text && maskComponent(text, node.member(`${name}-${first + at}`))) ?? all)
  return [name, ...fields.map(maskField)].join('|')
}

/** A time is masked in ISO 8601, so that it stays valid. It is first masked as it is written, so that its copies are found. */
function maskComponent(text: string, node: FieldNode): string | undefined {
  const masked = maskText(text, node, 1)
  const [, year, month, day, hour, minute, second, zone = ''] = timePattern.exec(text) ?? []
  if (masked === undefined || year === undefined) return masked
  const clock = hour === undefined ? '' : `T${hour}:${minute}${second === undefined ? '' : `:${second}`}`
  const time = node.leaf(`${year}-${month}-${day}${clock}`, 'text')?.replace(/[-T:]/g, '') ?? ''
  return timePattern.test(time) ? time + zone : masked
}
