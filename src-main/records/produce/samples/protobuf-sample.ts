// Creates a sample message for a Protobuf schema, as JSON. A sample is either one fixed example (`isExample`), or a random record.
// `SampleValues` makes all choices. For instance, `exampleOrRandom(50, 0, 100)` returns 50 for the example, and otherwise a random number
// from 0 to 100. It also looks at a field's name, so that `email` gets an address. `Nesting` stops recursive types and limits the size.
import type { ScalarType } from '../../../formats/decoders/protobuf/parsing/proto-source.ts'
import type { EnumType, FieldType, MessageType } from '../../../formats/decoders/protobuf/parsing/proto-types.ts'
import { infiniteRecursionReason, Nesting } from './nesting.ts'
import { isUnsetSymbol, type SampleValues } from './sample-values.ts'

/** For a value that has no field name to guide it, such as a map key. */
const noFieldName = ''

/** Creates a message for the Protobuf encoder. Throws an Error if required fields make the type infinitely recursive. */
export function createProtobufSample(type: MessageType, values: SampleValues): unknown {
  const sample = new ProtobufSampler(values).createMessage(type, { isOptional: false })
  if (sample === undefined) throw new Error(infiniteRecursionReason)
  return sample
}

class ProtobufSampler {
  readonly #values: SampleValues
  readonly #nesting: Nesting

  constructor(values: SampleValues) {
    this.#values = values
    this.#nesting = new Nesting(values)
  }

  /** Undefined if the value would be infinite, or if it is optional and the sample is large enough. */
  createMessage(type: MessageType, { isOptional }: { readonly isOptional: boolean }): unknown {
    if (!this.#nesting.tryEnter([type])) return undefined
    const members = this.#nesting.tryAddContainer(isOptional) ? this.#createMembers(type) : undefined
    this.#nesting.leave([type])
    return members && Object.fromEntries(members)
  }

  /** Returns the name and value of each chosen field, or undefined if a required field cannot get a value. */
  #createMembers({ fields }: MessageType): [string, unknown][] | undefined {
    const members: [string, unknown][] = []
    for (const field of this.#chooseFields(fields)) {
      const value = this.#createField(field)
      if (value !== undefined) members.push([field.name, value])
      else if (field.isRequired) return undefined
    }
    return members
  }

  /** Chooses one field of each oneof, and which optional fields are set. */
  #chooseFields(fields: readonly FieldType[]): readonly FieldType[] {
    const oneofs = new Set(fields.flatMap(field => field.oneof ?? []))
    const chosenOneofFields = [...oneofs].map(oneof => {
      const alternatives = fields.filter(field => field.oneof === oneof)
      const [firstChoice] = this.#values.chooseOrder(alternatives)
      return firstChoice
    })
    return fields.filter(field => {
      // Extensions, whose names are in brackets, are omitted because other applications may not know them.
      if (field.name.startsWith('[')) return false
      if (field.oneof !== undefined) return chosenOneofFields.includes(field)
      const isMap = field.keyType !== undefined
      // A field with an implied default, such as a plain proto3 scalar, has a value even if it is left out.
      const isOptional = field.implied === undefined && !field.isRequired && !field.isRepeated && !isMap
      const isOmitted = isOptional && this.#values.shouldOmit()
      return !isOmitted
    })
  }

  #createField(field: FieldType): unknown {
    // Only a map has a key type.
    const { keyType, isRepeated } = field
    if (keyType === undefined && !isRepeated) return this.#createValue(field)
    const items = Array.from({ length: this.#values.chooseLength() }, () => this.#createValue(field)).filter(
      item => item !== undefined,
    )
    return keyType === undefined ? items : Object.fromEntries(items.map(item => [this.#createMapKey(keyType), item]))
  }

  #createMapKey(type: ScalarType): string {
    return type === 'string' ? this.#values.key() : String(createScalar(type, noFieldName, this.#values))
  }

  #createValue({ type, name, isRequired }: FieldType): unknown {
    if (typeof type === 'string') return createScalar(type, name, this.#values)
    if (type.kind === 'enum') return pickEnumValue(type, this.#values)
    if (type.kind === 'missing') {
      if (isRequired) throw new Error(`no file defines the type ${type.name} of the required field ${name}`)
      return undefined
    }
    // The schema does not say which messages a consumer expects in an Any.
    if (type.fullName === 'google.protobuf.Any' && !isRequired) return undefined
    return wellKnownTypes.get(type.fullName)?.(this.#values) ?? this.createMessage(type, { isOptional: !isRequired })
  }
}

function createScalar(type: ScalarType, name: string, values: SampleValues): unknown {
  switch (type) {
    case 'string':
      return values.text(name)
    case 'bytes':
      return `0x${values.hex()}`
    case 'bool':
      return values.boolean()
    case 'double':
    case 'float':
      return values.float(name)
    default:
      // All other types are integers. Those of 32 bits must fit into an int32.
      return type.endsWith('64') ? values.integer(name) : values.integer(name) % 2 ** 31
  }
}

/** Avoids the value that means "not set", unless there is no other. The example skips the first value, and random records go by name. */
function pickEnumValue({ numbers }: EnumType, values: SampleValues): string | undefined {
  const names = [...numbers.keys()]
  return values.pick(values.isExample ? names.slice(1) : names.filter(name => !isUnsetSymbol(name))) ?? names[0]
}

type CreateMessage = (values: SampleValues) => unknown

const createFraction = (values: SampleValues): number => values.exampleOrRandom(50, 0, 100) / 100

/** Types with their own JSON form, or with rules that their fields do not show. */
const wellKnownTypes: ReadonlyMap<string, CreateMessage> = new Map<string, CreateMessage>([
  ...['Double', 'Float', 'Int64', 'UInt64', 'Int32', 'UInt32'].map(
    name => [`google.protobuf.${name}Value`, (values: SampleValues) => values.integer(noFieldName)] as const,
  ),
  ['google.protobuf.StringValue', values => values.text(noFieldName)],
  ['google.protobuf.BytesValue', values => `0x${values.hex()}`],
  ['google.protobuf.BoolValue', values => values.boolean()],
  ['google.protobuf.Timestamp', values => values.instant()],
  ['google.protobuf.Duration', values => `${values.exampleOrRandom(15, 1, 36_000) / 10}s`],
  ['google.protobuf.Struct', values => ({ [values.key()]: values.text('value') })],
  ['google.protobuf.Value', values => values.text('value')],
  ['google.protobuf.ListValue', values => Array.from({ length: values.chooseLength() }, () => values.text('value'))],
  ['google.protobuf.FieldMask', values => values.exampleOrTemplate('name', '{{word}}')],
  ['google.protobuf.Any', () => ({ type_url: 'type.googleapis.com/google.protobuf.Empty' })],
  ['google.type.Color', values => ({ red: createFraction(values), green: createFraction(values), blue: createFraction(values) })],
  ['google.type.DateTime', createDateTime],
  ['google.type.Decimal', values => ({ value: values.float('price').toFixed(2) })],
  ['google.type.Interval', createInterval],
  ['google.type.PhoneNumber', values => ({ e164_number: `+120255501${values.exampleOrRandom(10, 10, 99)}` })],
  ['google.type.PostalAddress', values => ({ region_code: values.text('country'), locality: values.text('city') })],
  ['google.type.TimeZone', values => ({ id: values.pick(['Europe/Berlin', 'America/New_York', 'Asia/Tokyo']) })],
  ['confluent.type.Decimal', values => ({ value: values.float('price').toFixed(2), scale: 2 })],
  // In the Variant encoding, this metadata is an empty dictionary of field names, and `0c` starts an int8.
  ['confluent.type.Variant', values => ({ metadata: '0x010000', value: `0x0c${values.hex(1)}` })],
])

function createDateTime(values: SampleValues): unknown {
  const [year, month, day, hours, minutes, seconds] = values.instant().split(/\D/).map(Number)
  return { year, month, day, hours, minutes, seconds, utc_offset: '0s' }
}

function createInterval(values: SampleValues): unknown {
  const [start, end] = [values.instant(), values.instant()].toSorted()
  return { start_time: start, end_time: end }
}
