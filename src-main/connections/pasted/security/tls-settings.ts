// Handlers for TLS: switches such as `ssl: true`, key stores, PEM texts and files, and verification. A handler writes one pasted
// value into the draft of the connection, and returns an error message if the value cannot be used. Files are read later.
import { pemBlocks } from '../../../../broker-core/kafka/env/node/certificates/pem-text.ts'
import { type RecognizedSettings, type NamedFile, type SettingHandler, createSetter } from '../connection-draft.ts'

type DraftFile = 'trustStore' | 'keyStore' | 'caFile' | 'certificateFile' | 'keyFile'

/** Creates the handler of a setting that gives a file's path or one of its passwords. An empty value is ignored. */
const createFileSetter =
  (name: DraftFile, part: keyof NamedFile = 'path'): SettingHandler =>
  (value, draft) => {
    if (value !== '') draft[name][part] = value
    return undefined
  }

/** Creates the handler of a setting that contains either a path or the PEM text itself. */
const createPemOrPathSetter =
  (name: DraftFile, set: (draft: RecognizedSettings, pem: string) => void): SettingHandler =>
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

const setCaCertificate = createPemOrPathSetter('caFile', ({ security }, pem) => (security.caPem = pem))
const setClientCertificate = createPemOrPathSetter('certificateFile', ({ security }, pem) => (security.certificatePem = pem))
const setPrivateKey = createPemOrPathSetter('keyFile', ({ secrets }, pem) => (secrets.keyPem = pem))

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
  'ssl.truststore.location': createFileSetter('trustStore'),
  'ssl.truststore.password': createFileSetter('trustStore', 'password'),
  'ssl.truststore.type': checkStoreType,
  'ssl.truststore.certificates': setCaCertificate,
  'ssl.keystore.location': createFileSetter('keyStore'),
  'ssl.keystore.password': createFileSetter('keyStore', 'password'),
  'ssl.keystore.type': checkStoreType,
  'ssl.keystore.certificate.chain': setClientCertificate,
  'ssl.keystore.key': setPrivateKey,
  'ssl.key.password': createFileSetter('keyStore', 'keyPassword'),
  'ssl.password': createFileSetter('keyStore', 'keyPassword'),
  'ssl.ca': setCaCertificate,
  'ssl.ca.pem': setCaCertificate,
  'ssl.ca.location': setCaCertificate,
  'ssl.cafile': setCaCertificate,
  'tls.ca': setCaCertificate,
  'tls.ca.filepath': setCaCertificate,
  'tls.ca.crt': setCaCertificate,
  'kafka.trusted.cert': setCaCertificate,
  'ca.crt': setCaCertificate,
  'user.crt': setClientCertificate,
  'user.key': setPrivateKey,
  'ssl.certificate.pem': setClientCertificate,
  'ssl.certificate.location': setClientCertificate,
  'ssl.certfile': setClientCertificate,
  'ssl.cert': setClientCertificate,
  'ssl.cert.location': setClientCertificate,
  'tls.cert': setClientCertificate,
  'tls.cert.filepath': setClientCertificate,
  'kafka.client.cert': setClientCertificate,
  'ssl.key.pem': setPrivateKey,
  'ssl.key.location': setPrivateKey,
  'ssl.keyfile': setPrivateKey,
  'ssl.key': setPrivateKey,
  'tls.key': setPrivateKey,
  'tls.key.filepath': setPrivateKey,
  'kafka.client.cert.key': setPrivateKey,
  'ssl.endpoint.identification.algorithm': createSetter(
    ({ security }, value) => (security.verifyName = !['', 'none'].includes(value.toLowerCase())),
  ),
  'ssl.check.hostname': createSetter(({ security }, value) => (security.verifyName = value.toLowerCase() !== 'false')),
  'ssl.servername': createSetter(({ security }, value) => (security.serverName = value)),
  'ssl.reject.unauthorized': applyVerification,
  'enable.ssl.certificate.verification': applyVerification,
  'tls.insecure.skip.tls.verify': createSetter(({ security }, value) => (security.verify = value.toLowerCase() !== 'true')),
}
