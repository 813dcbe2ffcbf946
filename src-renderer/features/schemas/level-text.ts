import { texts } from './texts.ts'

/** The display name of a compatibility level. Unknown levels keep the name that the registry uses. */
export const compatibilityText = (level: string): string =>
  Object.hasOwn(texts.levels, level) ? texts.levels[level as keyof typeof texts.levels] : level
