/** A record or a field of a schema, named as Confluent's registry names it. */
export interface SchemaEntity {
  readonly entityPath: string
  readonly entityType: 'sr_record' | 'sr_field'
}

/**
 * Called for each part of a schema that can have tags. `names` are the ways to address it, the usual one first. Returns the tags
 * that it is to have, or the same list to leave it alone.
 */
export type Retag = (names: readonly [SchemaEntity, ...SchemaEntity[]], tags: readonly string[]) => readonly string[]

export const recordAt = (entityPath: string): SchemaEntity => ({ entityPath, entityType: 'sr_record' })
export const fieldEntity = (entityPath: string): SchemaEntity => ({ entityPath, entityType: 'sr_field' })
