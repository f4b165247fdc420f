/** Looks up the images in its arguments for the project in the first one. A lookup blocks its process, so the test's registry is in another. */
import { RootConstruct } from "constructs";
import { ImageCatalog } from "../../lib/task/images/lookup/image-catalog";

const [folder = "", ...names] = process.argv.slice(2);
const catalog = new ImageCatalog(new RootConstruct(), folder, process.env);
process.stdout.write(JSON.stringify([...catalog.read(names).values()]));
catalog.save();
