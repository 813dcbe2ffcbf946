import { expect, it } from 'vitest'
import { generateOpenApi, openApiPath } from '../../helpers/app/openapi/document.ts'

it('the OpenAPI file matches the contract', async () => {
  await expect(generateOpenApi()).toMatchFileSnapshot(openApiPath)
})
