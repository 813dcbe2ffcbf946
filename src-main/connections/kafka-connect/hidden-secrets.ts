import { badInput } from '../../base/failures.ts'
import { hiddenSecret, isSecret, secretsInside } from '../../shared/connector-secrets.ts'
import type { ConnectorConfig } from '../../contract/views/connect.ts'

/** Shorter secrets are not replaced: they would match by chance, garble the text, and could be guessed from the gaps. */
const secretCharsMin = 3

export const withHiddenSecrets = (config: ConnectorConfig, passwordNames: ReadonlySet<string>): ConnectorConfig =>
  Object.fromEntries(
    Object.entries(config).map(([name, value]) => [name, isSecret(name, value, passwordNames) ? hiddenSecret : value]),
  )

/**
 * Restores the secrets that were hidden from the UI. Throws BAD_INPUT if one is not stored, rather than saving `[hidden]` as a password.
 */
export function withSecrets(config: ConnectorConfig, stored: ConnectorConfig): ConnectorConfig {
  const valueOf = (name: string): string => {
    if (Object.hasOwn(stored, name)) return stored[name] as string
    throw badInput(`${name} is ${hiddenSecret}, but this connector has no such secret`, 'Enter its value.')
  }
  return Object.fromEntries(Object.entries(config).map(([name, value]) => [name, value === hiddenSecret ? valueOf(name) : value]))
}

/** Returns a function that removes the secrets of these settings from errors and stack traces, which often quote them. */
export function createRedactor(config: ConnectorConfig, passwordNames: ReadonlySet<string>): (text: string) => string {
  const secrets = Object.entries(config)
    .filter(([name, value]) => isSecret(name, value, passwordNames))
    .flatMap(([, value]) => [value, ...secretsInside(value)])
    .filter(secret => secret.length >= secretCharsMin)
    .sort((a, b) => b.length - a.length)
  return text => secrets.reduce((before, secret) => before.replaceAll(secret, hiddenSecret), text)
}
