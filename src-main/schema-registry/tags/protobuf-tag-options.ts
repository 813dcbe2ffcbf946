// Reads and changes the tags, such as `PII`, of one Protobuf message or field. Confluent's schema registry keeps them in the member `tags`
// of the option `confluent.message_meta` or `confluent.field_meta`. Protobuf has two ways to write such an option:
//
//   string email = 1 [(confluent.field_meta) = {tags: "PII", doc: "…"}];                          as one literal
//   string email = 1 [(confluent.field_meta).tags = "PII", (confluent.field_meta).doc = "…"];     member by member
import type { OptionValue, ProtoOption } from '../../formats/decoders/protobuf/parsing/proto-document.ts'

/**
 * Passes the current tags to `retag`, and returns the options with the tags that it returns. If `retag` returns the same array, the options
 * stay as they are. Otherwise, the option with the tags is rewritten as one literal.
 */
export function retagProtoOptions(
  options: readonly ProtoOption[],
  optionName: 'message_meta' | 'field_meta',
  retag: (tags: readonly string[]) => readonly string[],
): readonly ProtoOption[] {
  // Matches the option's name, and captures the member that may follow it.
  const pattern = new RegExp(`^\\(\\.?confluent\\.${optionName}\\)(?:\\.(\\w+))?$`)
  const members = collectMembers(options, pattern)
  const oldTags = readTags(members)
  const newTags = retag(oldTags)
  if (newTags === oldTags) return options
  if (newTags.length === 0) members.delete('tags')
  else members.set('tags', { kind: 'list', items: newTags.map(text => ({ kind: 'text', text })) })
  const otherOptions = options.filter(it => !pattern.test(it.name))
  return members.size === 0
    ? otherOptions
    : [...otherOptions, { name: `(confluent.${optionName})`, value: { kind: 'members', members } }]
}

/** Merges the members of all options whose name matches. The values of a repeated member are collected into a list. */
function collectMembers(options: readonly ProtoOption[], pattern: RegExp): Map<string, OptionValue> {
  const members = new Map<string, OptionValue>()
  for (const { name, value } of options.filter(it => pattern.test(it.name))) {
    const memberName = pattern.exec(name)?.[1]
    const literalMembers = value.kind === 'members' ? [...value.members] : []
    const optionMembers = memberName === undefined ? literalMembers : [[memberName, value] as const]
    for (const [key, next] of optionMembers) {
      const earlier = members.get(key)
      members.set(key, earlier === undefined ? next : { kind: 'list', items: [...toItems(earlier), ...toItems(next)] })
    }
  }
  return members
}

function readTags(members: ReadonlyMap<string, OptionValue>): readonly string[] {
  const tags = members.get('tags')
  return tags === undefined ? [] : toItems(tags).flatMap(it => ('text' in it ? [it.text] : []))
}

const toItems = (value: OptionValue): readonly OptionValue[] => (value.kind === 'list' ? value.items : [value])
