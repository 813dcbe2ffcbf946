export type ScalarType =
  | 'double'
  | 'float'
  | 'int32'
  | 'int64'
  | 'uint32'
  | 'uint64'
  | 'sint32'
  | 'sint64'
  | 'fixed32'
  | 'fixed64'
  | 'sfixed32'
  | 'sfixed64'
  | 'bool'
  | 'string'
  | 'bytes'

/** Protobuf's wire types: varint, eight bytes, length and bytes, group, end of group, four bytes. */
export type WireType = 0 | 1 | 2 | 3 | 5

export const scalars: ReadonlyMap<string, WireType> = new Map<ScalarType, WireType>([
  ...(['int32', 'int64', 'uint32', 'uint64', 'sint32', 'sint64', 'bool'] as const).map(type => [type, 0] as const),
  ...(['double', 'fixed64', 'sfixed64'] as const).map(type => [type, 1] as const),
  ...(['float', 'fixed32', 'sfixed32'] as const).map(type => [type, 5] as const),
  ...(['string', 'bytes'] as const).map(type => [type, 2] as const),
])
export const scalarWireType = (type: ScalarType): WireType => scalars.get(type) as WireType
