// Recognizes pasted settings which suggest that Kafka uses TLS, even settings whose names we don't know. These hints keep a password
// from being sent unencrypted by accident.
// Example: `TLS_ENABLED=true` is a hint, because it names no service. `SMTP_TLS_ENABLED=true` is not, because it names the service `smtp`.
// A pasted text may have several sections, such as Spring profiles or containers. A setting outside of them has no `section`.
import type { Setting } from '../connection-draft.ts'
import { isHiddenFrom, locateByPrefix, type SettingLocation, startsWith } from '../setting-location.ts'
import { splitSettingName } from '../setting-names.ts'
import { isSwitchedOn } from './tls-settings.ts'

/** In `USE_TLS` or `REQUIRE_SSL`, the first word names no service. */
const switchVerb = /^(?:use|enabled?|require)$/

/** `kafkaAddresses` are the settings in the same text that hold bootstrap servers. */
export function isTlsHint(setting: Setting, kafkaAddresses: readonly SettingLocation[]): boolean {
  const words = splitSettingName(setting).filter(word => !switchVerb.test(word))
  const tlsIndex = words.findIndex(word => word === 'ssl' || word === 'tls')
  const isForRegistry = words.join('.').includes('schema.registry')
  const mayEnableKafkaTls = tlsIndex >= 0 && !isForRegistry && isSwitchedOn(setting.value)
  if (!mayEnableKafkaTls) return false

  // The service path is the words before `tls` that name a service: `['smtp']` for `SMTP_TLS_ENABLED`, and empty for `KAFKA_TLS`.
  const { servicePath } = locateByPrefix(setting, words.slice(0, tlsIndex))
  const appliesToWholeText = servicePath.length === 0 && !setting.section
  if (appliesToWholeText) return true

  // A named service may be Kafka itself: `EVENTS_TLS=true` is a hint if `EVENTS_BROKERS` holds the bootstrap servers.
  const belongsToService = (address: SettingLocation) => startsWith(address.servicePath, servicePath)
  return kafkaAddresses.some(address => belongsToService(address) && canApplyTo(setting, address.setting))
}

/**
 * A setting applies to an address in the same section. An environment variable also applies from another section, such as a ConfigMap.
 * It is only hidden from the address if it is in another profile, or if the two are in different containers.
 */
function canApplyTo(setting: Setting, address: Setting): boolean {
  const isVariable = /^[A-Z_]+$/.test(setting.name)
  return isVariable ? !isHiddenFrom(setting, address) : setting.section === address.section
}
