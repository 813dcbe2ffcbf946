// A TLS hint is a pasted setting which suggests that Kafka uses TLS, even if its name is unknown. Hints keep a password from being
// sent unencrypted by accident. The anchors are the Kafka addresses.
// Example: `TLS_ENABLED=true` is a hint, because it names no service. `SMTP_TLS_ENABLED=true` is not, because it names the service `smtp`.
import type { Setting } from './connection-draft.ts'
import type { Anchors } from './setting-anchors.ts'
import { isHiddenFrom, locateByPrefix, startsWith } from './setting-location.ts'
import { splitSettingName } from './setting-names.ts'
import { isSwitchedOn } from './tls-settings.ts'

/** In `USE_TLS` or `REQUIRE_SSL`, the first word names no service. */
const switchVerb = /^(?:use|enabled?|require)$/

export function isTlsHint(setting: Setting, anchors: Anchors): boolean {
  const words = splitSettingName(setting).filter(word => !switchVerb.test(word))
  const tlsIndex = words.findIndex(word => word === 'ssl' || word === 'tls')
  const isForRegistry = words.join('.').includes('schema.registry')
  if (tlsIndex < 0 || isForRegistry || !isSwitchedOn(setting.value)) return false
  const { servicePath } = locateByPrefix(setting, words.slice(0, tlsIndex))
  const appliesToWholeText = servicePath.length === 0 && !setting.section
  if (appliesToWholeText) return true
  return anchors.some(anchor => startsWith(anchor.servicePath, servicePath) && canReach(setting, anchor.setting))
}

/** A setting must be in the anchor's section. An environment variable may also come from another one, such as a ConfigMap. */
function canReach(setting: Setting, anchor: Setting): boolean {
  const isVariable = /^[A-Z_]+$/.test(setting.name)
  return isVariable ? !isHiddenFrom(setting, anchor) : setting.section === anchor.section
}
