import { tunnelSecretNames } from '../contract/views/tunnels.ts'

/** A connection has up to four entries in the secret store, whose keys are its id with one of these suffixes. */
const entrySuffixes = ['', '/connect', '/route', '/oauth'] as const

export const listEntryKeys = (connection: string, { withConnect } = { withConnect: true }): string[] =>
  entrySuffixes.filter(suffix => withConnect || suffix !== '/connect').map(suffix => `${connection}${suffix}`)

export function findEntryKey(connection: string, secretName: string): string {
  if (secretName.startsWith('connect')) return `${connection}/connect`
  if (tunnelSecretNames.some(it => it === secretName)) return `${connection}/route`
  return secretName === 'oauthSecret' ? `${connection}/oauth` : connection
}
