/** The entry point of a bundle in the agent image. It must export all that the store imports. */
export { ContainerClient, StorageSharedKeyCredential } from '@azure/storage-blob';
