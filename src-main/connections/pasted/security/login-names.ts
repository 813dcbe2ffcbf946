// Recognizes from its name whether a setting in a pasted client configuration holds a SASL user, password or mechanism.
// This also works for settings that are not supported, so that the user can be warned about them.

export type LoginPart = 'user' | 'password' | 'mechanism'

/** For each part of a login, the source of a regular expression that matches its usual names, such as `user`, `username` and `user_id`. */
export const loginWords: Readonly<Record<LoginPart, string>> = {
  user: 'user(?:[._-]?(?:name|id))?',
  password: String.raw`pass(?:word|wd)?|pwd?|secret|jaas[._-]?config`,
  mechanism: 'mech(?:anisms?)?',
}
export const loginParts = ['user', 'password', 'mechanism'] as const

/** The login word must begin the name, or follow a separator or a word such as `sasl` (`sasluser`). */
const wordStart = '(?:^|[._-]|sasl|scram|kafka)'
/** It must also end the name, except for a suffix that says where the value is found (`password_file`). */
const nameEnd = '(?:[._-](?:file|path|env))?$'
const nameEndings = loginParts.map(part => ({
  part,
  pattern: new RegExp(`${wordStart}(?:${loginWords[part]})${nameEnd}`),
}))
/** Matches the names of settings for TLS, key stores, registries and proxies, whose passwords are not part of the Kafka login. */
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
