import { expect, it, onTestFinished } from 'vitest'
import { openShopStore } from '../../../../src-main/learning/sample-shop/shop-store.ts'
import { newDataFolder, removeDataFolder } from '../../../helpers/app/serve-process.ts'

it('never repeats an order number after a restart, and remembers topics that were created again', () => {
  const folder = newDataFolder()
  onTestFinished(() => removeDataFolder(folder))
  const numbers = ['first', 'second', 'third'].flatMap(topicId => {
    const store = openShopStore(folder, expect.unreachable, 0)
    store.addTopics([{ name: 'orders', topicId }])
    return Array.from({ length: 15_000 }, store.nextOrder)
  })
  expect(new Set(numbers).size).toBe(numbers.length)
  const { topics } = openShopStore(folder, expect.unreachable, 0)
  expect(topics().map(it => it.topicId)).toEqual(['first', 'second', 'third'])
})
