// Checks on a pasted setting whose name was recognized. Its `knownName` is the name without any prefix, and `apply` is its handler.
import type { KnownSetting } from './setting-names.ts'
import { applyTlsSwitch } from './security/tls-settings.ts'

export const isHostOrPort = ({ knownName }: KnownSetting): boolean => knownName === 'host' || knownName === 'port'

/** True for a setting that turns TLS on or off, such as `ssl.enabled`. */
export const isTlsSwitch = ({ apply }: KnownSetting): boolean => apply === applyTlsSwitch

/**
 * True if the value is empty, as templates leave their unused settings. False where an empty value matters: an empty address is an
 * error, an empty `ssl` turns TLS off, and an empty `ssl.endpoint.identification.algorithm` turns the host name check off.
 */
export function isBlank({ setting, knownName, kind }: KnownSetting): boolean {
  const isEmptyMeaningful = kind === 'address' || /^(?:ssl|tls)$|algorithm$/.test(knownName)
  return setting.value.trim() === '' && !isEmptyMeaningful
}
