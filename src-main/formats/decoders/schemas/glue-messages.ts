import { parseProto, type ProtoMessage } from '../protobuf/proto-source.ts'

/** A Protobuf value of AWS Glue starts with a varint: the position of its message in this list. */
export const listGlueMessages = (schema: string): string[] => parseProto(schema).messages.flatMap(namesWithin).sort()

/** Amazon's serializer also counts the message that Google's compiler generates for each map: `UnitPricesEntry` for `unit_prices`. */
function namesWithin({ fullName, fields, messages }: ProtoMessage): string[] {
  const mapFields = fields.filter(({ keyType }) => keyType !== undefined)
  const entryNames = mapFields.map(({ name }) => `${fullName}.${toPascalCase(name)}Entry`)
  return [fullName, ...entryNames, ...messages.flatMap(namesWithin)]
}

const toPascalCase = (name: string): string => name.replace(/(?:^_*|_+)(.?)/g, (_, letter: string) => letter.toUpperCase())
