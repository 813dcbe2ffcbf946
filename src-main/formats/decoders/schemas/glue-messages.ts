import { parseProto, type ProtoMessage } from '../protobuf/parsing/proto-source.ts'

/** Returns the sorted names of a schema's messages. In AWS Glue, a Protobuf value starts with the index of its message in this list. */
export const listGlueMessages = (schema: string): string[] => parseProto(schema).messages.flatMap(listMessageNames).sort()

/**
 * Lists a message and those nested in it. Like Amazon's serializer, it includes the message that `protoc` generates for each map field,
 * such as `UnitPricesEntry` for `unit_prices`.
 */
function listMessageNames({ fullName, fields, messages }: ProtoMessage): string[] {
  const mapFields = fields.filter(({ keyType }) => keyType !== undefined)
  const entryNames = mapFields.map(({ name }) => `${fullName}.${toPascalCase(name)}Entry`)
  return [fullName, ...entryNames, ...messages.flatMap(listMessageNames)]
}

/** Removes the underscores, and capitalizes the first letter and each one after an underscore. */
const toPascalCase = (name: string): string => name.replace(/(?:^_*|_+)(.?)/g, (_, letter: string) => letter.toUpperCase())
