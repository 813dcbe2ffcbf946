// Recognizes the names of users, passwords and mechanisms, including those of settings that are not supported.

export type LoginPart = 'user' | 'password' | 'mechanism'

/** The words for each part of a login, as the source of a pattern. */
export const loginWords: Readonly<Record<LoginPart, string>> = {
  user: 'user(?:[._-]?(?:name|id))?',
  password: String.raw`pass(?:word|wd)?|pwd?|secret|jaas[._-]?config`,
  mechanism: 'mech(?:anisms?)?',
}
export const loginParts = ['user', 'password', 'mechanism'] as const

const nameEndings = loginParts.map(part => ({
  part,
  pattern: new RegExp(`(?:^|[._-]|sasl|scram|kafka)(?:${loginWords[part]})(?:[._-](?:file|path|env))?$`),
}))
/** Key stores, registries and proxies have passwords of their own. */
const otherCredentials = /(?:^|[._-])(?:ssl|tls|(?:key|trust)[._-]?store|key|registry|proxy)[._-]/

/** Turns `saslUser` into `sasl.User`. */
export const separateCamelCase = (name: string): string => name.replace(/(?<=[a-z\d])(?=[A-Z])/g, '.')

/**
 * Returns the part of a login that a name ends with, whether or not the setting is supported. Examples: `saslUser` → `user`,
 * `KAFKA_PASSWORD_FILE` → `password`, `ssl.keystore.password` → undefined.
 */
export function findLoginPart(name: string): LoginPart | undefined {
  const words = separateCamelCase(name).toLowerCase()
  return otherCredentials.test(words) ? undefined : nameEndings.find(({ pattern }) => pattern.test(words))?.part
}
