# Stands in for what the load test asks for.
