// Builds the outline of a .proto file for the UI: a tree of its messages, enums, oneofs and fields, each with its position in the text.
// Example: inside `message Order`, the line `int64 id = 1; // Unique` gives an entry with the path `Order.id` and the `doc` "Unique".
import type { SchemaField } from '../../contract/views/registry.ts'
import { parseDocument } from '../decoders/protobuf/parsing/parse-document.ts'
import {
  declaredType,
  inFileOrder,
  type Definitions,
  type DocumentField,
  type DocumentMessage,
  type ProtoDocument,
} from '../decoders/protobuf/parsing/proto-document.ts'
import type { ProtoRange } from '../decoders/protobuf/parsing/proto-tokens.ts'

/** Returns the top-level messages and enums. Empty if the text cannot be parsed. */
export function outlineProtoFile(text: string): readonly SchemaField[] {
  const document = tryParseProto(text)
  return document === undefined ? [] : listProtoTypes(document, { text, scope: '' })
}

function tryParseProto(schema: string): ProtoDocument | undefined {
  try {
    return parseDocument(schema)
  } catch {
    // An invalid draft has no fields. The schema check reports its error.
    return undefined
  }
}

interface OutlineContext {
  /** The text of the file. */
  readonly text: string
  /** The path of the enclosing message. Empty at the top level. */
  readonly scope: string
}

/** Lists the messages and enums of a file or a message. Only an enum has `values`. */
const listProtoTypes = ({ messages, enums }: Definitions, context: OutlineContext): readonly SchemaField[] =>
  inFileOrder([...messages, ...enums]).map(part =>
    'values' in part
      ? { ...toProtoEntry(part, 'enum', context), values: part.values.map(({ name }) => name) }
      : { ...toProtoEntry(part, 'message', context), fields: listMessageMembers(part, context) },
  )

/** Lists a message's fields and oneofs first, then its nested types. Only a field has a `number`. */
function listMessageMembers(message: DocumentMessage, outer: OutlineContext): readonly SchemaField[] {
  const context = { ...outer, scope: qualifyName(message.name, outer) }
  const fields = inFileOrder([...message.fields, ...message.oneofs]).map(part =>
    'number' in part
      ? toProtoField(part, context)
      : { ...toProtoEntry(part, 'oneof', context), fields: part.fields.map(field => toProtoField(field, context)) },
  )
  return [...fields, ...listProtoTypes(message, context)]
}

const toProtoField = (field: DocumentField, context: OutlineContext): SchemaField => ({
  ...toProtoEntry(field, declaredType(field), context),
  number: field.number,
  // Only a proto2 group has a body.
  fields: field.body === undefined ? [] : listMessageMembers(field.body, context),
})

const qualifyName = (name: string, { scope }: OutlineContext): string => (scope === '' ? name : `${scope}.${name}`)

/** Returns what all entries have in common. Callers add the `number`, enum `values` or nested `fields`. */
const toProtoEntry = (
  { name, range }: Pick<DocumentField, 'name' | 'range'>,
  type: string,
  context: OutlineContext,
): SchemaField => ({
  name,
  path: qualifyName(name, context),
  type,
  number: null,
  fallback: null,
  values: [],
  fields: [],
  doc: findComments(range, context.text),
  from: range.from,
  to: range.to,
})

const commentPattern = /\/\/[^\r\n]*|\/\*[^]*?\*\//g

/** Returns the comments above a declaration and after it, as one line. */
function findComments({ previousTo, from, to }: ProtoRange, text: string): string {
  // `previousTo` is the end of the previous token, or 0 at the start of the file. Comments on that token's line belong to that token.
  const leadingFrom = previousTo === 0 ? 0 : previousTo + readTrailingComments(text, previousTo).length
  const surroundingText = `${text.slice(leadingFrom, from)}\n${readTrailingComments(text, to)}`
  const comments: readonly string[] = surroundingText.match(commentPattern) ?? []
  return comments.map(stripCommentMarkers).join(' ')
}

/** Matches the comments that directly follow a position and start on its line. */
const trailingCommentsPattern = /(?:[ \t]*(?:\/\/[^\r\n]*|\/\*[^]*?\*\/))*/y

function readTrailingComments(text: string, at: number): string {
  trailingCommentsPattern.lastIndex = at
  return trailingCommentsPattern.exec(text)?.[0] ?? ''
}

function stripCommentMarkers(comment: string): string {
  const withoutBlockMarkers = comment.startsWith('//') ? comment : comment.slice(2, -2)
  const lines = withoutBlockMarkers.split('\n').map(stripLineStart)
  return lines.filter(line => line !== '').join(' ')
}

/** Removes the slashes or asterisks with which a line of a comment starts. */
const stripLineStart = (line: string): string =>
  line
    .trim()
    .replace(/^[/*]+/, '')
    .trim()
