import { readFileSync } from 'node:fs'

export const readTlsFixture = (name: string): string =>
  readFileSync(new URL(`../../fixtures/tls/${name}.pem`, import.meta.url), 'utf8')
