// Finds pasted settings that contradict each other, such as `sasl.username=alice` and `KAFKA_USER=bob`. Two settings conflict if
// applying them in one order gives another connection than applying them in the other order.
import { isDeepStrictEqual } from 'node:util'
import { type ConnectionDraft, createDraft, type Setting, type SettingHandler } from './connection-draft.ts'
import { describeSetting, type KnownSetting } from './setting-names.ts'

/** Applies the settings to an empty draft. Warnings are dropped, because their order would differ even without a conflict. */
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
 * Returns the settings without both sides of each conflict, and appends a message for each conflict to `problems`.
 * `followsJavaRules` is true for Java's own property names in a command's file. These are always kept, as in Kafka's tools, and
 * silently replace the settings with other spellings that conflict with them.
 */
export function removeConflicts(
  settings: readonly KnownSetting[],
  followsJavaRules: (setting: Setting) => boolean,
  problems: string[],
): readonly KnownSetting[] {
  const javaProperties = settings.filter(it => followsJavaRules(it.setting))
  const isOverridden = (knownSetting: KnownSetting): boolean =>
    javaProperties.some(property => isConflict(knownSetting, property))
  const otherSettings = settings.filter(it => !followsJavaRules(it.setting) && !isOverridden(it))
  // `apply` is a setting's handler. Synonyms share a handler, so comparing with the first setting of each handler is enough.
  const firstByHandler = new Map<SettingHandler, KnownSetting>()
  const conflictingHandlers = new Set<SettingHandler>()
  for (const candidate of otherSettings) {
    const handler = candidate.apply
    if (conflictingHandlers.has(handler)) continue
    const conflicts = [...firstByHandler.values()].filter(earlier => isConflict(earlier, candidate))
    if (!firstByHandler.has(handler)) firstByHandler.set(handler, candidate)
    for (const earlier of conflicts) {
      conflictingHandlers.add(earlier.apply).add(handler)
      const bothNames = `${describeSetting(earlier.setting)} and ${describeSetting(candidate.setting)}`
      problems.push(`${bothNames} conflict, so neither was used: keep only one.`)
    }
  }
  return [...otherSettings.filter(it => !conflictingHandlers.has(it.apply)), ...javaProperties]
}
