import { isDeepStrictEqual } from 'node:util'
import { type ConnectionDraft, emptyDraft, type Setting, type SettingHandler } from './connection-draft.ts'
import { describeSetting, type KnownSetting } from './setting-names.ts'

function applyInOrder(...settings: readonly KnownSetting[]): ConnectionDraft {
  const draft = emptyDraft()
  for (const { take, setting } of settings) take(setting.value.trim(), draft, setting)
  return { ...draft, warnings: [] }
}

/** Two settings conflict if their order matters. This covers synonyms too, such as `sasl.password` and the password in JAAS. */
const isConflict = (one: KnownSetting, other: KnownSetting): boolean =>
  // Amazon lists one address for each way of logging in, and any of them will do.
  ![one, other].every(({ known }) => known.startsWith('bootstrap.broker.string')) &&
  !isDeepStrictEqual(applyInOrder(one, other), applyInOrder(other, one))

/**
 * Leaves out both settings of each conflict, and adds it to `problems`. A setting that `followsJavaRules` never conflicts: as in Kafka's
 * tools, it takes precedence over other spellings, and the last one wins.
 */
export function removeConflicts(
  settings: readonly KnownSetting[],
  followsJavaRules: (setting: Setting) => boolean,
  problems: string[],
): readonly KnownSetting[] {
  const literal = settings.filter(({ setting }) => followsJavaRules(setting))
  const others = settings.filter(it => !followsJavaRules(it.setting) && !literal.some(winner => isConflict(it, winner)))
  const firstByHandler = new Map<SettingHandler, KnownSetting>()
  const conflicting = new Set<SettingHandler>()
  for (const one of others) {
    const rivals = conflicting.has(one.take) ? [] : [...firstByHandler.values()].filter(earlier => isConflict(earlier, one))
    if (!firstByHandler.has(one.take)) firstByHandler.set(one.take, one)
    for (const rival of rivals) {
      conflicting.add(rival.take).add(one.take)
      problems.push(
        `${describeSetting(rival.setting)} and ${describeSetting(one.setting)} conflict, so neither was used: keep only one.`,
      )
    }
  }
  return [...others.filter(({ take }) => !conflicting.has(take)), ...literal]
}
