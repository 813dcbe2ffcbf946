import type { FieldNode } from '../survey/field-node.ts'
import { maskText } from './mask-json.ts'

/** Matches the standard escape sequences, which stay, and captures the text between the encoding characters. */
const textPattern = /\\(?:[EFHNRST]|\.br)\\|([^^~\\&]+)/g
const timePattern = /^((?:19|20)\d\d)(\d\d)(\d\d)(?:(\d\d)(\d\d)(\d\d(?:\.\d{1,4})?)?([+-][01]\d(?:00|30|45))?)?$/

/** Masks a message of HL7 v2 by its fields, such as `PID-5`. Returns undefined for other text. */
export function maskHl7(message: string, node: FieldNode): string | undefined {
  if (!/^\uFEFF?(?:MSH|FHS|BHS)\|\^~\\&#?\|/.test(message)) return undefined
  // Any other line break is part of a text, and the word after it must not stay as the name of a segment.
  const terminator = /\r\n?|\n/.exec(message)?.[0] ?? '\r'
  const maskLine = (line: string) => (/^\uFEFF?[A-Z][A-Z\d]{2}\|/.test(line) ? maskSegment(line, node) : maskWrapped(line, node))
  return message.split(terminator).map(maskLine).join(terminator)
}

function maskSegment(segment: string, node: FieldNode): string {
  const [start = '', ...fields] = segment.split('|')
  const name = start.slice(-3)
  // In a header, the first separator counts as a field.
  const first = /^(?:MSH|FHS|BHS)$/.test(name) ? 2 : 1
  return [start, ...fields.map((field, at) => maskField(field, node, `${name}-${first + at}`))].join('|')
}

/** A line that is no segment continues a field, but it is uncertain which. */
const maskWrapped = (line: string, node: FieldNode): string => line.replace(/[^|]+/g, field => maskField(field, node, 'wrapped'))

const maskField = (field: string, node: FieldNode, name: string): string =>
  field.replace(textPattern, (all, text?: string) => (text && maskComponent(text, node.member(name))) ?? all)

/** A time is masked in ISO 8601, so that it stays valid. It is first masked as it is written, so that its copies are found. */
function maskComponent(text: string, node: FieldNode): string | undefined {
  const masked = maskText(text, node, 1)
  const [, year, month, day, hour, minute, second, zone = ''] = timePattern.exec(text) ?? []
  if (masked === undefined || year === undefined) return masked
  const clock = hour === undefined ? '' : `T${hour}:${minute}${second === undefined ? '' : `:${second}`}`
  const time = node.leaf(`${year}-${month}-${day}${clock}`, 'text')?.replace(/[-T:]/g, '') ?? ''
  return timePattern.test(time) ? time + zone : masked
}
