// Uploads a file with tus-js-client, and prints its CID.
// Arguments: the endpoint, the file, and a file that receives the upload's URL.

import { readFileSync, writeFileSync } from 'node:fs'
import { Upload } from 'tus-js-client'

const [endpoint, file, urlFile] = process.argv.slice(2)

const upload = new Upload(readFileSync(file), {
  endpoint,
  metadata: { filename: 'content.bin' },
  retryDelays: Array(300).fill(500),
  onUploadUrlAvailable: () => writeFileSync(urlFile, upload.url),
  onSuccess: ({ lastResponse }) => {
    console.log(lastResponse.getHeader('Pinfold-Cid'))
    process.exit(0)
  },
  onError: error => {
    console.error(error.message)
    process.exit(1)
  }
})
upload.start()
