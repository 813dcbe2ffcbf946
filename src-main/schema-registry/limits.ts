import { registryCodes, RegistryError } from './registry-error.ts'
import type { RegistryView } from './storage/registry-state.ts'

const schemaCharactersMax = 1_048_576
/** Enough for the largest schema with escaped quotes, and the rest of the request. */
export const bodyBytesMax = 4_194_304
const subjectsMax = 10_000
const versionsPerSubjectMax = 1_000
/** An association links a subject to a resource, such as a topic. */
const associationsMax = 20_000
/** Limits the total size of all schemas, because they are held in memory. */
const totalCharactersMax = 268_435_456

/** Rejects a new schema if a limit is reached. Schemas that are already in the topic are always loaded. */
export function checkCapacity(state: RegistryView, subject: string, schema: string): void {
  const versions = state.versionsOf(subject).length
  const { subjects, characters } = state.size
  if (versions === 0 && subjects >= subjectsMax) reject(`There are already ${subjectsMax} subjects`)
  if (versions >= versionsPerSubjectMax) reject(`Subject '${subject}' already has ${versionsPerSubjectMax} versions`)
  if (characters + schema.length > totalCharactersMax)
    reject(`All schemas together already have ${totalCharactersMax} characters`)
}

export function checkAssociationLimit(state: RegistryView): void {
  if (state.associations().length >= associationsMax)
    throw new RegistryError(registryCodes.tooManyAssociations, `A maximum of ${associationsMax} associations already exist`)
}

function reject(problem: string): never {
  throw new RegistryError(registryCodes.notPermitted, `${problem}, which is the limit of this registry: delete some permanently.`)
}

export function checkSize(schema: string): void {
  if (schema.length > schemaCharactersMax)
    throw new RegistryError(
      registryCodes.invalidSchema,
      `The schema has ${schema.length} characters; ${schemaCharactersMax} are the limit.`,
    )
}
