/** The hashes of SCRAM (RFC 5802, RFC 7677). */
export type HashName = 'sha-256' | 'sha-512'

/** Hashing for authentication. The methods are synchronous, because inputs are short and callers limit the PBKDF2 iteration count. */
export interface Digest {
  hash(name: HashName, bytes: Uint8Array): Uint8Array
  hmac(name: HashName, key: Uint8Array, bytes: Uint8Array): Uint8Array
  /** PBKDF2 with HMAC (`Hi` in SCRAM). The derived key has the same length as the hash. */
  derive(name: HashName, password: Uint8Array, salt: Uint8Array, iterations: number): Uint8Array
  /** Compares in constant time, to prevent timing attacks. */
  equals(left: Uint8Array, right: Uint8Array): boolean
}
