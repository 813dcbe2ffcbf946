// Handlers for TLS: switches such as `ssl: true`, key stores, PEM texts and files, and verification. A handler writes one pasted
// value into the draft of the connection, and returns an error message if the value cannot be used. Files are read later.
import { pemBlocks } from '../../../broker-core/kafka/env/node/certificates/pem-text.ts'
import { type ConnectionDraft, type NamedFile, type SettingHandler, createSetter } from './connection-draft.ts'

type DraftFile = 'trustStore' | 'keyStore' | 'caFile' | 'certificateFile' | 'keyFile'

const storeFileField =
  (name: DraftFile, part: keyof NamedFile = 'path'): SettingHandler =>
  (value, draft) => {
    if (value !== '') draft[name][part] = value
    return undefined
  }

/** Creates the handler of a setting that contains either a path or the PEM text itself. */
const storePemOrPath =
  (name: DraftFile, set: (draft: ConnectionDraft, pem: string) => void): SettingHandler =>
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

const storeCaCertificate = storePemOrPath('caFile', ({ security }, pem) => (security.caPem = pem))
const storeClientCertificate = storePemOrPath('certificateFile', ({ security }, pem) => (security.certificatePem = pem))
const storePrivateKey = storePemOrPath('keyFile', ({ secrets }, pem) => (secrets.keyPem = pem))

const applyVerification: SettingHandler = (value, { security }) => {
  security.verify = !['false', '0', 'no', 'none', 'cert_none'].includes(value.toLowerCase())
  return undefined
}

export const isSwitchedOn = (value: string): boolean => !/^(?:false|0|no|off|disabled?|)$/i.test(value.trim())

export const applyTlsSwitch: SettingHandler = (value, draft) => {
  draft.tlsSwitch = isSwitchedOn(value) ? 'on' : 'off'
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
  'ssl.truststore.certificates': storeCaCertificate,
  'ssl.keystore.location': storeFileField('keyStore'),
  'ssl.keystore.password': storeFileField('keyStore', 'password'),
  'ssl.keystore.type': checkStoreType,
  'ssl.keystore.certificate.chain': storeClientCertificate,
  'ssl.keystore.key': storePrivateKey,
  'ssl.key.password': storeFileField('keyStore', 'keyPassword'),
  'ssl.password': storeFileField('keyStore', 'keyPassword'),
  'ssl.ca': storeCaCertificate,
  'ssl.ca.pem': storeCaCertificate,
  'ssl.ca.location': storeCaCertificate,
  'ssl.cafile': storeCaCertificate,
  'tls.ca': storeCaCertificate,
  'tls.ca.filepath': storeCaCertificate,
  'tls.ca.crt': storeCaCertificate,
  'kafka.trusted.cert': storeCaCertificate,
  'ca.crt': storeCaCertificate,
  'user.crt': storeClientCertificate,
  'user.key': storePrivateKey,
  'ssl.certificate.pem': storeClientCertificate,
  'ssl.certificate.location': storeClientCertificate,
  'ssl.certfile': storeClientCertificate,
  'ssl.cert': storeClientCertificate,
  'ssl.cert.location': storeClientCertificate,
  'tls.cert': storeClientCertificate,
  'tls.cert.filepath': storeClientCertificate,
  'kafka.client.cert': storeClientCertificate,
  'ssl.key.pem': storePrivateKey,
  'ssl.key.location': storePrivateKey,
  'ssl.keyfile': storePrivateKey,
  'ssl.key': storePrivateKey,
  'tls.key': storePrivateKey,
  'tls.key.filepath': storePrivateKey,
  'kafka.client.cert.key': storePrivateKey,
  'ssl.endpoint.identification.algorithm': createSetter(
    ({ security }, value) => (security.verifyName = !['', 'none'].includes(value.toLowerCase())),
  ),
  'ssl.check.hostname': createSetter(({ security }, value) => (security.verifyName = value.toLowerCase() !== 'false')),
  'ssl.servername': createSetter(({ security }, value) => (security.serverName = value)),
  'ssl.reject.unauthorized': applyVerification,
  'enable.ssl.certificate.verification': applyVerification,
  'tls.insecure.skip.tls.verify': createSetter(({ security }, value) => (security.verify = value.toLowerCase() !== 'true')),
}
