import { isDeepStrictEqual } from 'node:util'
import { type ConnectionDraft, createDraft, type Setting, type SettingHandler } from './connection-draft.ts'
import { describeSetting, type KnownSetting } from './setting-names.ts'

function applyInOrder(...settings: readonly KnownSetting[]): ConnectionDraft {
  const draft = createDraft()
  for (const { apply, setting } of settings) apply(setting.value.trim(), draft, setting)
  return { ...draft, warnings: [] }
}

/** Two settings conflict if their order matters. This covers synonyms too, such as `sasl.password` and the password in JAAS. */
function isConflict(one: KnownSetting, other: KnownSetting): boolean {
  // Amazon MSK lists one address for each way of logging in, and any of them will do.
  const areMskAddresses = [one, other].every(it => it.knownName.startsWith('bootstrap.broker.string'))
  return !areMskAddresses && !isDeepStrictEqual(applyInOrder(one, other), applyInOrder(other, one))
}

/**
 * Leaves out both settings of each conflict, and adds it to `problems`. A setting that `followsJavaRules` never conflicts: as in Kafka's
 * tools, it takes precedence over other spellings, and the last one wins.
 */
export function removeConflicts(
  settings: readonly KnownSetting[],
  followsJavaRules: (setting: Setting) => boolean,
  problems: string[],
): readonly KnownSetting[] {
  const javaProperties = settings.filter(it => followsJavaRules(it.setting))
  const isOverridden = (known: KnownSetting): boolean => javaProperties.some(property => isConflict(known, property))
  const others = settings.filter(it => !followsJavaRules(it.setting) && !isOverridden(it))
  // Synonyms share a handler, so comparing with the first setting of each handler is enough.
  const firstByHandler = new Map<SettingHandler, KnownSetting>()
  const conflictingHandlers = new Set<SettingHandler>()
  for (const current of others) {
    if (conflictingHandlers.has(current.apply)) continue
    const conflicts = [...firstByHandler.values()].filter(earlier => isConflict(earlier, current))
    if (!firstByHandler.has(current.apply)) firstByHandler.set(current.apply, current)
    for (const earlier of conflicts) {
      conflictingHandlers.add(earlier.apply).add(current.apply)
      const both = `${describeSetting(earlier.setting)} and ${describeSetting(current.setting)}`
      problems.push(`${both} conflict, so neither was used: keep only one.`)
    }
  }
  return [...others.filter(it => !conflictingHandlers.has(it.apply)), ...javaProperties]
}
