import { registryCodes, RegistryRefusal } from './refusal.ts'
import type { RegistryView } from './storage/registry-view.ts'

const schemaCharactersMax = 1_048_576
/** Enough for the largest schema with escaped quotes, and the rest of the request. */
export const bodyBytesMax = 4_194_304
const subjectsMax = 10_000
const versionsPerSubjectMax = 1_000
const associationsMax = 20_000
/** Limit for all schemas together, because they are kept in memory. */
const charactersMax = 268_435_456

/** Refuses a new schema if a limit is reached. Schemas that are already in the topic are always read. */
export function checkCapacity(state: RegistryView, subject: string, schema: string): void {
  const versions = state.versionsOf(subject).length
  const { subjects, characters } = state.size
  if (versions === 0 && subjects >= subjectsMax) refuse(`There are already ${subjectsMax} subjects`)
  if (versions >= versionsPerSubjectMax) refuse(`Subject '${subject}' already has ${versionsPerSubjectMax} versions`)
  if (characters + schema.length > charactersMax) refuse(`All schemas together already have ${charactersMax} characters`)
}

export function checkAssociations(state: RegistryView): void {
  if (state.associations().length >= associationsMax)
    throw new RegistryRefusal(registryCodes.tooManyAssociations, `A maximum of ${associationsMax} associations already exist`)
}

function refuse(problem: string): never {
  throw new RegistryRefusal(
    registryCodes.notPermitted,
    `${problem}, which is the limit of this registry: delete some permanently.`,
  )
}

export function checkSize(schema: string): void {
  if (schema.length > schemaCharactersMax)
    throw new RegistryRefusal(
      registryCodes.invalidSchema,
      `The schema has ${schema.length} characters; ${schemaCharactersMax} are the limit.`,
    )
}
