import type { ProtoField, ProtoFile, ProtoScope } from './proto-source.ts'

/** The feature as set on the field, or else in the nearest enclosing scope. */
export function featureOf({ options, scope }: ProtoField, name: string): string | undefined {
  const key = `features.${name}`
  let found = options.get(key)
  for (let at: ProtoScope | undefined = scope; found === undefined && at !== undefined; at = at.outer) found = at.options.get(key)
  return found
}

/** Repeated numbers are packed, except in old files and where an option says otherwise. */
export function isPacked({ syntax }: ProtoFile, field: ProtoField): boolean {
  const chosen = field.options.get('packed')
  if (chosen !== undefined) return chosen === 'true'
  return syntax !== 'proto2' && featureOf(field, 'repeated_field_encoding') !== 'EXPANDED'
}

/** Whether a reader can tell a number or text that was not set from one with the default value, which is then not written. */
export function fieldHasPresence({ syntax }: ProtoFile, field: ProtoField): boolean {
  if (field.label !== undefined || field.oneof !== undefined) return true
  return syntax === 'editions' ? featureOf(field, 'field_presence') !== 'IMPLICIT' : syntax === 'proto2'
}

/** Protobuf's JSON mapping uses lowerCamelCase. */
export function jsonNameOf({ options }: ProtoField, name: string): string {
  const chosen = options.get('json_name')
  if (chosen !== undefined) return chosen
  return name.startsWith('[') ? name : name.replace(/_+(.?)/g, (_all, letter: string) => letter.toUpperCase())
}
