// Handlers for TLS: switches, key stores, PEM texts and files, and verification.
import { pemBlocks } from '../../../broker-core/kafka/env/node/certificates/pem-text.ts'
import { type ConnectionDraft, type NamedFile, type SettingHandler, storing } from './connection-draft.ts'

type FileName = 'trustStore' | 'keyStore' | 'caFile' | 'certificateFile' | 'keyFile'

const storeFileField =
  (name: FileName, part: keyof NamedFile = 'path'): SettingHandler =>
  (value, draft) => {
    if (value !== '') draft[name][part] = value
    return undefined
  }

/** Creates the handler of a setting that contains either a path or the PEM text itself. */
const storePemOrPath =
  (name: FileName, set: (draft: ConnectionDraft, pem: string) => void): SettingHandler =>
  (value, draft, setting) => {
    if (pemBlocks(value).length > 0) set(draft, value)
    else if (isPath(value, setting.name)) draft[name].path = value
    else return `${setting.name} does not contain PEM text.`
    return undefined
  }

/** A value with spaces is a path only if it starts like one or the setting's name implies one. Otherwise it is malformed PEM. */
function isPath(value: string, settingName: string): boolean {
  if (value === '' || /\n|-----/.test(value)) return false
  const startsLikePath = /^(?:[A-Za-z]:|~|\.{1,2}|file:)?[\\/]/.test(value)
  const isPathSetting = /(?:location|file|path)$/i.test(settingName)
  return !/\s/.test(value) || startsLikePath || isPathSetting
}

const authority = storePemOrPath('caFile', ({ security }, pem) => (security.caPem = pem))
const certificate = storePemOrPath('certificateFile', ({ security }, pem) => (security.certificatePem = pem))
const key = storePemOrPath('keyFile', ({ secrets }, pem) => (secrets.keyPem = pem))

const applyVerification: SettingHandler = (value, { security }) => {
  security.verify = !['false', '0', 'no', 'none', 'cert_none'].includes(value.toLowerCase())
  return undefined
}

export const isSwitchedOn = (value: string): boolean => !/^(?:false|0|no|off|disabled?|)$/i.test(value.trim())

export const applyTlsSwitch: SettingHandler = (value, draft) => {
  draft.isTls = isSwitchedOn(value)
  return undefined
}

const checkStoreType: SettingHandler = (value, _draft, { name }) =>
  ['JKS', 'PKCS12', 'PEM', 'P12'].includes(value.toUpperCase())
    ? undefined
    : `${name} ${value} is not supported: use PKCS12, JKS or PEM.`

export const tlsSettings: Readonly<Record<string, SettingHandler>> = {
  ssl: applyTlsSwitch,
  tls: applyTlsSwitch,
  'ssl.enabled': applyTlsSwitch,
  'tls.enabled': applyTlsSwitch,
  'ssl.enable': applyTlsSwitch,
  'tls.enable': applyTlsSwitch,
  'use.ssl': applyTlsSwitch,
  'use.tls': applyTlsSwitch,
  'enable.ssl': applyTlsSwitch,
  'enable.tls': applyTlsSwitch,
  'tls.enable.tls': applyTlsSwitch,
  'sasl.over.ssl': applyTlsSwitch,
  'ssl.truststore.location': storeFileField('trustStore'),
  'ssl.truststore.password': storeFileField('trustStore', 'password'),
  'ssl.truststore.type': checkStoreType,
  'ssl.truststore.certificates': authority,
  'ssl.keystore.location': storeFileField('keyStore'),
  'ssl.keystore.password': storeFileField('keyStore', 'password'),
  'ssl.keystore.type': checkStoreType,
  'ssl.keystore.certificate.chain': certificate,
  'ssl.keystore.key': key,
  'ssl.key.password': storeFileField('keyStore', 'keyPassword'),
  'ssl.password': storeFileField('keyStore', 'keyPassword'),
  'ssl.ca': authority,
  'ssl.ca.pem': authority,
  'ssl.ca.location': authority,
  'ssl.cafile': authority,
  'tls.ca': authority,
  'tls.ca.filepath': authority,
  'tls.ca.crt': authority,
  'kafka.trusted.cert': authority,
  'ca.crt': authority,
  'user.crt': certificate,
  'user.key': key,
  'ssl.certificate.pem': certificate,
  'ssl.certificate.location': certificate,
  'ssl.certfile': certificate,
  'ssl.cert': certificate,
  'ssl.cert.location': certificate,
  'tls.cert': certificate,
  'tls.cert.filepath': certificate,
  'kafka.client.cert': certificate,
  'ssl.key.pem': key,
  'ssl.key.location': key,
  'ssl.keyfile': key,
  'ssl.key': key,
  'tls.key': key,
  'tls.key.filepath': key,
  'kafka.client.cert.key': key,
  'ssl.endpoint.identification.algorithm': storing(
    ({ security }, value) => (security.verifyName = !['', 'none'].includes(value.toLowerCase())),
  ),
  'ssl.check.hostname': storing(({ security }, value) => (security.verifyName = value.toLowerCase() !== 'false')),
  'ssl.servername': storing(({ security }, value) => (security.serverName = value)),
  'ssl.reject.unauthorized': applyVerification,
  'enable.ssl.certificate.verification': applyVerification,
  'tls.insecure.skip.tls.verify': storing(({ security }, value) => (security.verify = value.toLowerCase() !== 'true')),
}
