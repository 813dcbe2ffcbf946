import { expect, it } from 'vitest'
import { findRegistryError, type RegistryClient } from '../../../../src-main/connections/registry/client.ts'
import { demoSchemas } from '../../../../src-main/connections/registry/demo-schemas.ts'
import { paymentSchemas } from '../../../../src-main/learning/sample-shop/shop-records.ts'
import { createInMemoryRegistryClient } from '../../../helpers/fakes/in-memory-registry-client.ts'

it.each([500, 503])('registers every version although the first request fails with status %i', async status => {
  const { client, ask } = createInMemoryRegistryClient()
  const failures = [findRegistryError({ status, location: undefined, text: '{}' }, 'http://registry', false)]
  const starting: RegistryClient = {
    request: (path, options) => (failures.length > 0 ? Promise.reject(failures.pop()) : client.request(path, options)),
  }
  await demoSchemas(() => starting).register('payments-value', paymentSchemas)
  expect(await ask('GET /subjects/payments-value/versions')).toEqual([1, 2])
})
