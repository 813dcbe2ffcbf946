// Sorts the certificates and keys of a file by their role. Example: a key store has a client's key, the client's certificate, the
// authority that issued it, and a second authority. The client's certificate and its issuer form the key's *chain*, and the second
// authority counts as *trusted*.
import { createPrivateKey, X509Certificate } from 'node:crypto'
import { KeyStoreProblem, type StoreContents } from '../../key-stores.ts'

/** Everything that a file contains, whatever its format. */
export interface CertificatesAndKeys {
  readonly certificates: readonly X509Certificate[]
  /** Decrypted private keys, as PEM. */
  readonly keys: readonly string[]
}

export function parseCertificate(source: string | Buffer): X509Certificate {
  try {
    return new X509Certificate(source)
  } catch {
    throw new KeyStoreProblem('it contains a certificate that is damaged or incomplete')
  }
}

/** Finds the first key that has a certificate, and builds that certificate's chain. All other certificates count as trusted. */
export function toStoreContents({ certificates, keys }: CertificatesAndKeys): StoreContents {
  for (const keyPem of keys) {
    const leafCertificate = certificates.find(it => it.checkPrivateKey(createPrivateKey(keyPem)))
    if (leafCertificate === undefined) continue
    const chain = buildChain(leafCertificate, certificates)
    return { keyPem, chain: chain.map(String), trusted: certificates.filter(it => !chain.includes(it)).map(String) }
  }
  // Either there is no key, or no certificate belongs to one.
  return { keyPem: keys[0] ?? null, chain: [], trusted: certificates.map(String) }
}

/** Returns the certificate and its issuers, as far as they are among `certificates`. */
function buildChain(leaf: X509Certificate, certificates: readonly X509Certificate[]): X509Certificate[] {
  const findIssuer = (subject: X509Certificate) => certificates.find(it => it !== subject && subject.checkIssued(it))
  const chain = [leaf]
  let issuer = findIssuer(leaf)
  // Certificates may have issued each other, so the chain ends before it would repeat one.
  while (issuer !== undefined && !chain.includes(issuer)) {
    chain.push(issuer)
    issuer = findIssuer(issuer)
  }
  return chain
}
